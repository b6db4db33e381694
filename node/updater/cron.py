"""When a job is due, in seconds since 1970. plugins/common/workload/workload.h describes a schedule."""
import datetime
import zoneinfo
from dataclasses import dataclass

CLOCK_CORRECTION_S = 3 * 3600  # A clock that is set back by more was wrong, as cron(8) has it.
CALENDAR_DAYS = 41 * 366  # The 29th of February may take 40 years to be a Sunday again.


@dataclass(frozen=True)
class Schedule:
    minutes: list[int]
    hours: list[int]
    days: list[int]
    months: list[int]
    weekdays: list[int]
    either_day: bool
    is_fixed: bool
    time_zone: str


def time_zone_of(schedule: Schedule) -> datetime.tzinfo:
    """UTC needs no tzdata."""
    return datetime.timezone.utc if schedule.time_zone == "UTC" else zoneinfo.ZoneInfo(schedule.time_zone)


def is_scheduled_day(schedule: Schedule, day: datetime.date) -> bool:
    fits = day.day in schedule.days, day.isoweekday() % 7 in schedule.weekdays
    return day.month in schedule.months and (any(fits) if schedule.either_day else all(fits))


def moments_of(local: datetime.datetime, is_fixed: bool) -> list[float]:
    """The local clock may show a time twice, or skip it. A fixed time of day counts once all the same."""
    first, second = local.timestamp(), local.replace(fold=1).timestamp()
    if first <= second:
        return [first] if is_fixed else [first, second]
    while datetime.datetime.fromtimestamp(second, local.tzinfo) < local:  # to the end of the gap
        second += 60
    return [second] if is_fixed else []


def next_moment(schedule: Schedule, after: float) -> float:
    """Days overlap where the clock changes at midnight, so one more is searched on each side."""
    zone = time_zone_of(schedule)
    today = datetime.datetime.fromtimestamp(after, zone).date()
    best = float("inf")
    for offset in range(-1, CALENDAR_DAYS):
        day, is_last = today + datetime.timedelta(offset), best < float("inf")
        for hour in schedule.hours if is_scheduled_day(schedule, day) else []:
            local = datetime.datetime(day.year, day.month, day.day, hour, tzinfo=zone)
            if after - 4 * 3600 < local.timestamp() < best + 4 * 3600:
                moments = (moment for minute in schedule.minutes
                           for moment in moments_of(local.replace(minute=minute), schedule.is_fixed))
                best = min([best, *(moment for moment in moments if moment > after)])
        if is_last:
            break
    return best


def is_clock_reset(schedule: Schedule, settled: float, now: float) -> bool:
    """Whether times up to `settled`, which have had their turn, count again."""
    return settled - now > (CLOCK_CORRECTION_S if schedule.is_fixed else 60)
