// Runs those files of migrations/ that this database has not seen, in one transaction.
import { readdir, readFile } from "node:fs/promises";
import pg from "pg";

const database = new pg.Client({ connectionString: process.env.DATABASE_URL });
await database.connect();
await database.query("BEGIN; CREATE TABLE IF NOT EXISTS migrations (name text PRIMARY KEY)");
for (const name of (await readdir("migrations")).sort()) {
  const { rowCount } = await database.query("INSERT INTO migrations VALUES ($1) ON CONFLICT DO NOTHING", [name]);
  if (rowCount) await database.query(await readFile(`migrations/${name}`, "utf8"));
}
await database.query("COMMIT");
await database.end();
