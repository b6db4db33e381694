"""An endpoint of OpenAI's API with two models that need no weights.

As a program, `endpoint.py [KEY [ADDRESS]]` prints its URL and serves until it is ended.
"""
import base64
import json
import math
import re
import select
import signal
import struct
import sys
import threading
import zlib

from stage import Site

KEY = "sk-key/of+the-endpoint"
DIMENSIONS = 64
# Words of one group mean the same, so that a vector finds what a search for words can't.
SYNONYMS = [("maize", "corn"), ("hail", "hailstorm", "storm", "ice"), ("well", "borehole", "water"),
            ("fence", "hedge", "barrier"), ("tractor", "vehicle", "machine"), ("cow", "cows", "cattle", "herd")]
MEANINGS = {word: group[0] for group in SYNONYMS for word in group}
POLL_S = 0.01


def embedding(text, model="", dimensions=DIMENSIONS):
    """Floats of 32 bits, of length 1. Texts are near if they share words or synonyms. Each model has its own."""
    vector = [0.0] * dimensions
    for word in re.findall(r"\w+", text.lower()) or [text]:
        meaning = MEANINGS.get(word, word)
        vector[zlib.crc32(f"{model} {meaning}".encode()) % dimensions] += 3 if word in MEANINGS else 1
    length = math.hypot(*vector)
    return list(struct.unpack(f"<{dimensions}f", packed([number / length for number in vector])))


def packed(vector):
    return struct.pack(f"<{len(vector)}f", *vector)


def error(message, code=None, kind="invalid_request_error", param=None):
    return {"error": {"message": message, "type": kind, "code": code, "param": param}}


def send_chunk(exchange, data):
    """Of a reply that `begin_stream` has begun. An empty one ends it."""
    exchange.wfile.write(b"%x\r\n%s\r\n" % (len(data), data))


def begin_stream(exchange):
    exchange.send_response(200)
    exchange.send_header("Content-Type", "text/event-stream; charset=utf-8")
    exchange.send_header("Transfer-Encoding", "chunked")
    exchange.end_headers()


class Endpoint(Site):
    """A context manager. A chat's answer is its last message; in a stream, word by word. A test may set:

    failure      (status, body) or (status, body, headers): the reply to each request; or a function of the Exchange
    hanging      requests wait for as long as it is true
    paced        each chunk of a stream waits for a call of release()
    encoding     "float" or "base64", whatever is asked for
    longest      a text of more characters fails its whole batch, as in llama-server

    `requests` has the bodies that came with the right key, `waiting` counts those that hang or await a release, and
    `left` those whose client has gone meanwhile.
    """

    def __init__(self, key=KEY, address="127.0.0.1"):
        super().__init__({"/v1/chat/completions": lambda exchange: self.answer(exchange, self.chat),
                          "/v1/embeddings": lambda exchange: self.answer(exchange, self.embed)}, address)
        self.key, self.base_url, self.lock = key, self.url + "/v1", threading.Lock()
        self.waiting = 0
        self.reset()

    def reset(self):
        self.failure, self.hanging, self.paced, self.encoding, self.longest = None, False, False, None, None
        self.requests, self.left, self.permits = [], 0, threading.Semaphore(0)
        self.seen.clear()

    def __exit__(self, *_):
        self.hanging = self.paced = False
        super().__exit__()

    def model(self, name, directory, **keys):
        """An entry of the worker's `models`. The file of its key is written to this directory."""
        with open(f"{directory}/{name}.key", "w") as file:
            file.write(self.key)
        return {"name": name, "url": self.base_url, "key_file": file.name, **keys}

    def release(self, chunks=1):
        self.permits.release(chunks)

    def throttle(self, seconds=1):
        self.failure = 429, error("Rate limit reached", "rate_limit_exceeded", "requests"), {"Retry-After": seconds}

    def load(self):
        """As llama-server answers while it reads its file."""
        self.failure = 503, error("Loading model", 503, "unavailable_error")

    def wait(self, exchange, condition):
        if condition():
            return
        with self.lock:
            self.waiting += 1
        try:
            while not condition():
                if select.select([exchange.connection], [], [], POLL_S)[0]:
                    with self.lock:
                        self.left += 1
                    raise ConnectionError("the client has left")
        finally:
            with self.lock:
                self.waiting -= 1

    def answer(self, exchange, route):
        given = exchange.headers.get("Authorization", "").removeprefix("Bearer ")
        if given != (self.key or ""):
            return exchange.reply(401, error(f"Incorrect API key provided: {given}", "invalid_api_key"))
        request = json.loads(exchange.body)
        self.requests.append(request)
        self.wait(exchange, lambda: not self.hanging)
        failure = self.failure
        if callable(failure):
            failure(exchange)
        elif failure:
            exchange.reply(*failure[:2], headers=dict(*failure[2:]))
        else:
            route(exchange, request)

    def embed(self, exchange, request):
        texts = request.get("input") if isinstance(request.get("input"), list) else [request.get("input")]
        if not texts or not all(isinstance(text, str) and text for text in texts):
            return exchange.reply(400, error("input must be texts that are not empty", param="input"))
        if self.longest and max(map(len, texts)) > self.longest:
            return exchange.reply(500, error("input is too large to process. increase the physical batch size", 500,
                                             "server_error"))
        vectors = [embedding(text, request["model"], request.get("dimensions") or DIMENSIONS) for text in texts]
        if (self.encoding or request.get("encoding_format")) == "base64":
            vectors = [base64.b64encode(packed(vector)).decode() for vector in vectors]
        data = [{"object": "embedding", "index": index, "embedding": vector} for index, vector in enumerate(vectors)]
        words = sum(len(text.split()) for text in texts)
        exchange.reply(200, {"object": "list", "data": data, "model": request["model"],
                             "usage": {"prompt_tokens": words, "total_tokens": words}})

    def chat(self, exchange, request):
        if not request.get("messages"):
            return exchange.reply(400, error("messages are required", "missing_required_parameter", param="messages"))
        content = request["messages"][-1]["content"]
        text = content if isinstance(content, str) else "".join(part.get("text", "") for part in content)
        head = {"id": "chatcmpl-1", "created": 1780000000, "model": request["model"]}
        if request.get("stream"):
            return self.stream(exchange, head, re.findall(r"\s*\S+", text))
        choice = {"index": 0, "message": {"role": "assistant", "content": text}, "finish_reason": "stop"}
        exchange.reply(200, {**head, "object": "chat.completion", "choices": [choice]})

    def stream(self, exchange, head, words):
        begin_stream(exchange)
        for number, word in enumerate(words, 1):
            self.wait(exchange, lambda: not self.paced or self.permits.acquire(blocking=False))
            choice = {"index": 0, "delta": {"content": word, **({"role": "assistant"} if number == 1 else {})},
                      "finish_reason": "stop" if number == len(words) else None}
            chunk = json.dumps({**head, "object": "chat.completion.chunk", "choices": [choice]})
            send_chunk(exchange, f"data: {chunk}\n\n".encode())
        send_chunk(exchange, b"data: [DONE]\n\n")
        send_chunk(exchange, b"")


if __name__ == "__main__":
    with Endpoint(*sys.argv[1:]) as endpoint:
        print(endpoint.base_url, flush=True)
        signal.pause()
