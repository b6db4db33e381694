// Calls the tool look with the official SDKs, in both revisions. Prints the types of each result's content.
import * as second from "@modelcontextprotocol/client";
import { Client } from "@modelcontextprotocol/sdk/client/index.js";
import { StreamableHTTPClientTransport } from "@modelcontextprotocol/sdk/client/streamableHttp.js";

async function look(sdk, options) {
  const client = new sdk.Client({ name: "test", version: "1" }, options);
  await client.connect(new sdk.StreamableHTTPClientTransport(new URL(`${process.env.MEMORIES_SERVER_URL}/mcp`), {
    requestInit: { headers: { Authorization: `Bearer ${process.env.MEMORIES_SERVER_TOKEN}` } },
  }));
  await client.listTools(); // from now on, the SDK holds each result against the tool's outputSchema
  const result = await client.callTool({ name: "look", arguments: JSON.parse(process.env.ARGUMENTS) });
  await client.close();
  return result.content.map((part) => part.type);
}

console.log(JSON.stringify([
  await look({ Client, StreamableHTTPClientTransport }),
  await look(second, { versionNegotiation: { mode: { pin: "2026-07-28" } } }),
]));
