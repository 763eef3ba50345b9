"""Idioms that must give the same results in asyncio and in the glue, whatever the load."""

import asyncio
import calendar
import contextvars
import copy
import datetime
import pickle
import signal
import time


async def fail(error=LookupError):
    raise error("lost")


async def gathered_exceptions():
    return await asyncio.gather(fail(), asyncio.sleep(0.01), return_exceptions=True)


async def awaited_later():
    task = asyncio.create_task(fail())
    await asyncio.sleep(0.01)
    await task


async def exception_handler():
    loop, seen = asyncio.get_running_loop(), asyncio.Queue()
    loop.set_exception_handler(lambda _, context: seen.put_nowait(context))
    loop.call_soon(lambda: 1 / 0)
    first = await seen.get()
    loop.create_task(fail())
    second = await seen.get()
    loop.set_exception_handler(None)
    return first["exception"], second["exception"], second["message"]


async def signal_handlers():
    loop = asyncio.get_running_loop()
    loop.add_signal_handler(signal.SIGTERM, print)
    return [loop.remove_signal_handler(signal.SIGTERM) for _ in range(2)]


async def datetimes():
    class Own(datetime.datetime):
        pass

    values = [datetime.datetime.min, datetime.datetime(2000, 1, 2)]
    kinds = [isinstance(one, kind) for one in values for kind in (datetime.datetime, Own)]
    return pickle.loads(pickle.dumps(values)), copy.deepcopy(values), kinds


async def dates_agree():
    dates = [
        calendar.timegm(time.gmtime()),
        time.mktime(time.localtime(None)),
        time.mktime(time.strptime(time.ctime())),
        time.mktime(time.strptime(time.strftime("%c"))),
        time.clock_gettime(time.CLOCK_REALTIME),
        datetime.datetime.now().timestamp(),
    ]
    return [abs(one - time.time()) < 7200 for one in dates], time.gmtime(0).tm_year


async def blocking_sleeps():
    start = time.monotonic()
    time.sleep(0.005)
    middle = time.monotonic()
    await asyncio.to_thread(time.sleep, 0.005)
    return middle - start > 0.004, time.monotonic() - middle > 0.004


async def elapsed_times():
    def rate(clock):
        start = clock()
        return sum(range(1000)) / (clock() - start)

    return [rate(clock) > 0 for clock in (time.perf_counter, time.monotonic, time.time)]


async def polling():
    end = time.monotonic() + 0.003
    while time.monotonic() < end:
        await asyncio.sleep(0)


async def second_loop():
    asyncio.new_event_loop().close()
    return await asyncio.sleep(0.001, "continues")


async def timeout():
    await asyncio.wait_for(asyncio.sleep(float("inf")), 0.002)


async def context_variables():
    variable, seen = contextvars.ContextVar("name"), asyncio.Queue()
    variable.set("kept")
    asyncio.get_running_loop().call_later(0.001, lambda: seen.put_nowait(variable.get()))
    return await seen.get()


IDIOMS = [
    gathered_exceptions,
    awaited_later,
    exception_handler,
    signal_handlers,
    datetimes,
    dates_agree,
    blocking_sleeps,
    elapsed_times,
    polling,
    second_loop,
    timeout,
    context_variables,
]


async def run_idioms(log):
    for idiom in IDIOMS:
        [result] = await asyncio.gather(idiom(), return_exceptions=True)
        log(f"{idiom.__name__}: {result!r}")
    log("done")


if __name__ == "__main__":
    asyncio.run(run_idioms(print))
