# Models of each kind on a node of a cloud; per cent signs of the user's stay text.
topology: standalone
config:
  server:
    models:
      - {name: far, url: "https://api.example.com/a%20b/v1", model: their-name, key: "secret:far"}
      - {name: near, use: embeddings, file: near.gguf, program: llama, arguments: [--pooling, cls]}
      - {name: talk, file: talk.gguf, package: llama.cpp}
    worker: {cache_mib: 8, memory_mib: 512}
