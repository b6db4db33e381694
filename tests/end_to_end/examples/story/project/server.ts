// Parse Server, mounted as its README shows. Node.js 20 can't run a TypeScript file.
import FSFilesAdapter from "@parse/fs-files-adapter";
import express, { type Request, type Response } from "express";
import { ParseServer } from "parse-server";

const port = process.env.PORT ?? 1337;
const parse = new ParseServer({
  appId: "shop",
  masterKey: process.env.MASTER_KEY,
  databaseURI: process.env.DATABASE_URL,
  serverURL: `http://localhost:${port}/parse`,
  filesAdapter: new FSFilesAdapter(),
  fileUpload: { enableForPublic: true },
  allowClientClassCreation: true,
});
await parse.start();

const app = express();
app.set("trust proxy", 1);
app.get("/", (request: Request, response: Response) => {
  response.json({ node: process.versions.node, visitor: request.ip, protocol: request.protocol });
});
app.use("/parse", (request, response, next) => {
  request.headers["x-parse-application-id"] ??= "shop";
  next();
}, parse.app);
app.listen(port);
