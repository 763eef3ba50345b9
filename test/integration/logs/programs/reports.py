import asyncio, faulthandler, logging, multiprocessing, os, sys, threading, traceback

logging.basicConfig(format="%(asctime)s - %(name)s - %(levelname)s - %(message)s")


def fail():
    return {}["missing"]


async def task():
    fail()


async def forget():
    asyncio.create_task(task())
    await asyncio.sleep(0)


def handled():
    try:
        fail()
    except KeyError:
        logging.exception("request failed, no need to panic")
        traceback.print_exc()


def abort():
    faulthandler.enable()
    os.abort()


if __name__ == "__main__":
    {
        "thread": threading.Thread(target=fail).start,
        "process": multiprocessing.Process(target=fail).start,
        "task": lambda: asyncio.run(forget()),
        "abort": abort,
        "handled": handled,
    }[sys.argv[1]]()
