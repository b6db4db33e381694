// The official SDKs of the Model Context Protocol start memories-mcp, and use the tools through it.
import assert from "node:assert/strict";
import { Client as SecondClient } from "@modelcontextprotocol/client";
import { StdioClientTransport as SecondTransport } from "@modelcontextprotocol/client/stdio";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StdioClientTransport } from "@modelcontextprotocol/sdk/client/stdio.js";

async function useTools(space, Kind, Transport, options) {
  const client = new Kind({ name: "test", version: "1" }, options);
  await client.connect(new Transport({ command: "memories-mcp", args: ["--space", space], env: process.env }));
  assert.ok((await client.listTools()).tools.some((tool) => tool.name === "recall"));
  const texts = ["Hail\non the maize 🌽", "More hail"];
  await Promise.all(texts.map((text) => client.callTool({ name: "remember", arguments: { text } })));
  const found = await client.callTool({ name: "recall", arguments: { query: "hail" } });
  assert.deepEqual(found.structuredContent.memories.map((note) => note.text).sort(), texts);
  await assert.rejects(client.callTool({ name: "dream", arguments: {} }), { code: -32602 });
  await client.close();
}

await useTools("first", Client, StdioClientTransport);
await useTools("second", SecondClient, SecondTransport, { versionNegotiation: { mode: { pin: "2026-07-28" } } });
