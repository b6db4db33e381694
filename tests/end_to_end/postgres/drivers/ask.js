// ask.js STATEMENT - prints its value, by node-postgres
const { Pool } = require("pg");

const pool = new Pool({ connectionString: process.env.DATABASE_URL });
pool.query({ text: process.argv[2], rowMode: "array" }).then((result) => {
    console.log(result.rows[0][0]);
    return pool.end();
});
