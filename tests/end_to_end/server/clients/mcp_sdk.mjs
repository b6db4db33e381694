// Uses the tools with the official SDKs of the Model Context Protocol. Prints what went over the wire as a JSON list.
import assert from "node:assert/strict";
import * as second from "@modelcontextprotocol/client";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

const first = { Client, StreamableHTTPClientTransport };
const exchanges = [];

async function connect({ sdk, options, revision }, token) {
  const transport = new sdk.StreamableHTTPClientTransport(new URL(`${process.env.MEMORIES_SERVER_URL}/mcp`), {
    requestInit: { headers: { Authorization: `Bearer ${token}` } },
    async fetch(url, init) {
      const response = await fetch(url, init);
      if (response.status === 200)
        exchanges.push({ revision, request: JSON.parse(init.body), answer: await response.clone().json() });
      return response;
    },
  });
  const client = new sdk.Client({ name: "test", version: "1" }, options);
  await client.connect(transport);
  assert.equal(transport.protocolVersion, revision);
  return client;
}

const toolNames = async (client) => (await client.listTools()).tools.map((tool) => tool.name);

// Once it has listed the tools, an SDK holds each result against the tool's outputSchema.
async function call(client, name, args) {
  const result = await client.callTool({ name, arguments: args });
  assert.ok(!result.isError, JSON.stringify(result));
  assert.deepEqual(JSON.parse(result.content[0].text), result.structuredContent);
  return result.structuredContent;
}

async function useTools(kind) {
  const writer = await connect(kind, process.env.MEMORIES_SERVER_TOKEN);
  const reader = await connect(kind, process.env.READER_TOKEN);
  assert.equal(writer.getServerVersion().name, "memories-server");
  assert.deepEqual(await toolNames(writer), ["remember", "recall", "forget"]);
  assert.deepEqual(await toolNames(reader), ["recall"]);

  const note = {
    text: 'Hail; a third of the "maize" is down 🌽',
    place: { type: "Point", coordinates: [15.1, 48.66] },
    time: "2026-05-03T14:00:00Z",
    tags: { parcel: "17" },
  };
  const { id } = await call(writer, "remember", note);
  const question = { query: "What did the hail do?", bbox: [15, 48.6, 15.2, 48.7], datetime: "2026-05-01/.." };
  const [{ score, created, updated, ...found }] = (await call(reader, "recall", question)).memories;
  assert.deepEqual(found, { id, ...note });
  assert.ok(score > 0 && Date.parse(created) === Date.parse(updated));

  const mistake = await writer.callTool({ name: "remember", arguments: { text: "Rain", time: "yesterday" } });
  assert.ok(mistake.isError);
  await assert.rejects(writer.callTool({ name: "dream", arguments: {} }), { code: -32602 });
  assert.ok((await reader.callTool({ name: "forget", arguments: { id } })).isError);

  assert.equal((await call(writer, "forget", { id })).deleted, true);
  assert.deepEqual((await call(reader, "recall", {})).memories, []);
  await assert.rejects(connect(kind, "wrong"));
  await Promise.all([writer.close(), reader.close()]);
}

await useTools({ sdk: first, revision: "2025-11-25" });
await useTools({ sdk: second, revision: "2025-11-25" });
await useTools({ sdk: second, revision: "2026-07-28", options: { versionNegotiation: { mode: "auto" } } });
await useTools({ sdk: second, revision: "2026-07-28", options: { versionNegotiation: { mode: { pin: "2026-07-28" } } } });
console.log(JSON.stringify(exchanges));
