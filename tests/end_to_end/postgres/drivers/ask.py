"""ask.py psycopg|sqlalchemy|asyncpg STATEMENT - prints its value, by that driver"""
import asyncio
import importlib
import os
import sys

name, statement = sys.argv[1:]
driver = importlib.import_module(name)
url = os.environ["DATABASE_URL"]


async def by_asyncpg() -> None:
    connection = await driver.connect(url)
    print(await connection.fetchval(statement))
    await connection.close()


if name == "psycopg":
    with driver.connect(url) as connection:
        print(connection.execute(statement).fetchone()[0])
elif name == "sqlalchemy":
    with driver.create_engine(url).begin() as connection:
        print(connection.scalar(driver.text(statement)))
else:
    asyncio.run(by_asyncpg())
