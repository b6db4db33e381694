"""Measures searches of several contenders in turns, so that a machine's changing speed cancels in their ratios."""
import statistics
import time
from collections.abc import Callable, Iterable
from dataclasses import dataclass, field

from contender import Call

TURNS = 10  # of each trial, in one pass through its calls
PEER_RECALL = 0.99  # which the other indexes are tuned to reach
EF_MAX = 1000  # pgvector's limit

Answers = list[list[str]]


def recall(answers: Answers, truth: Answers) -> float:
    pairs = list(zip(answers, truth))
    wanted = sum(len(true) for _, true in pairs)
    return sum(len(set(found) & set(true)) for found, true in pairs) / wanted if wanted else 1


def tune_ef(set_ef: Callable[[int], None], calls: list[Call], truth: Answers) -> int:
    """Sets about the least `ef` of an HNSW index, or `nprobe` of an inverted one, that reaches the recall."""
    low, high = 1, EF_MAX
    while high > low * 1.04 + 1:
        set_ef(middle := round((low * high) ** 0.5))
        low, high = (low, middle) if recall([call() for call in calls], truth) >= PEER_RECALL else (middle, high)
    set_ef(high)
    return high


@dataclass
class Trial:
    """One kind of search by one contender."""
    calls: list[Call]
    processor_s: Callable[[], float]
    answers: Answers = field(default_factory=list)
    turns_s: list[list[float]] = field(default_factory=lambda: [[] for _ in range(TURNS)])
    latencies_ms: list[float] = field(default_factory=list)

    def take_turn(self, turn: int) -> None:
        before_s = self.processor_s()
        for call in self.calls[turn::TURNS]:
            began_s = time.perf_counter()
            call()
            self.latencies_ms.append((time.perf_counter() - began_s) * 1000)
        self.turns_s[turn].append(self.processor_s() - before_s)

    def cpu_ms(self) -> float:
        """The mean of all calls. Each turn counts with the median of its passes."""
        return sum(statistics.median(passes) for passes in self.turns_s) * 1000 / len(self.calls)

    def latency_ms(self, share: float) -> float:
        return sorted(self.latencies_ms)[int(len(self.latencies_ms) * share)]


def interleave(trials: Iterable[Trial], passes: int) -> None:
    """A first pass, which is not measured, gathers the answers and brings the files into memory."""
    trials = list(trials)
    for trial in trials:
        trial.answers = [call() for call in trial.calls]
    for turn in range(passes * TURNS):
        for offset, trial in enumerate(trials):  # neighbours ask different queries, lest one warm the other's caches
            trial.take_turn((turn + offset) % TURNS)
