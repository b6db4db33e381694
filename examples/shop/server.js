// The shop of the guide: orders in PostgreSQL, and a logo that its owner uploads to the disk.
import { mkdir, readFile, writeFile } from "node:fs/promises";
import { createServer } from "node:http";
import { buffer, text } from "node:stream/consumers";
import pg from "pg";

const greeting = "Hello";
const database = new pg.Pool({ connectionString: process.env.DATABASE_URL });
database.on("error", console.error); // otherwise the loss of an idle connection ends the program
await mkdir("uploads", { recursive: true });

const isAdmin = (request) => process.env.ADMIN_TOKEN && request.headers.token === process.env.ADMIN_TOKEN;

const routes = {
  "GET /": () => `${greeting} from ${process.env.SHOP_NAME ?? "the shop"}\n`,
  "GET /orders": async () => {
    const { rows } = await database.query("SELECT item FROM orders ORDER BY id");
    return rows.map((order) => `${order.item}\n`).join("");
  },
  "POST /orders": async (request) => {
    const { rows } = await database.query("INSERT INTO orders (item) VALUES ($1) RETURNING id", [await text(request)]);
    return `Order ${rows[0].id}\n`;
  },
  "GET /logo": () => readFile("uploads/logo"),
  "PUT /logo": async (request) => writeFile("uploads/logo", await buffer(request)),
};

createServer(async (request, response) => {
  const route = routes[`${request.method} ${request.url}`];
  if (!route) return response.writeHead(404).end();
  if (request.method === "PUT" && !isAdmin(request)) return response.writeHead(403).end();
  try {
    response.setHeader("Content-Type", request.url === "/logo" ? "image/png" : "text/plain; charset=utf-8");
    response.end(await route(request));
  } catch (error) {
    console.error(error);
    response.writeHead(500).end();
  }
}).listen(process.env.PORT, () => console.log(`The shop is open, on Node.js ${process.version}`));
