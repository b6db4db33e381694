// openai.mjs - asks the server's models with OpenAI's own client, and prints what it gets as JSON
import OpenAI from "openai";

const baseURL = `${process.env.MEMORIES_SERVER_URL}/v1`;
const client = new OpenAI({baseURL, apiKey: process.env.MEMORIES_SERVER_TOKEN});
const question = {model: "large", messages: [{role: "user", content: "Any hail today?"}]};

async function all(items, take) {
  const taken = [];
  for await (const item of items) taken.push(take(item));
  return taken;
}

const pieces = (stream) => all(stream, (chunk) => chunk.choices[0].delta.content);
const failure = (call) => call.then(() => null, (error) => [error.constructor.name, error.status]);

async function streamWithNotes() {
  const {data, response} = await client.chat.completions.create({...question, stream: true, memories: true}).withResponse();
  return {used: JSON.parse(response.headers.get("Memories-Used")), text: (await pieces(data)).join("")};
}

console.log(JSON.stringify({
  models: await all(client.models.list(), (model) => model.id),
  model: await client.models.retrieve("small"),
  chat: await client.chat.completions.create(question),
  stream: await pieces(await client.chat.completions.create({...question, stream: true})),
  chatWithNotes: await client.chat.completions.create({...question, memories: {limit: 3}}),
  streamWithNotes: await streamWithNotes(),
  embeddings: (await client.embeddings.create({model: "small", input: ["hail", "a well"]})).data.map((item) => [...item.embedding]),
  errors: {
    token: await failure(new OpenAI({baseURL, apiKey: "wrong"}).models.list()),
    model: await failure(client.chat.completions.create({...question, model: "none"})),
    input: await failure(client.embeddings.create({model: "small", input: ""})),
    key: await failure(client.chat.completions.create({...question, model: "locked"})),
  },
}));
