"""The adapter's standard streams."""

import asyncio
import json
import sys
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

Message = dict[str, Any]

_LONGEST_LINE = 1 << 28


class AdapterError(Exception):
    """Ends the adapter, and with it the run."""


async def receive() -> AsyncIterator[Message]:
    """The lines of standard input."""
    reader = asyncio.StreamReader(_LONGEST_LINE)
    await asyncio.get_running_loop().connect_read_pipe(lambda: asyncio.StreamReaderProtocol(reader), sys.stdin)
    async for line in reader:
        yield json.loads(line)


def send(message: Message) -> None:
    """Print a line."""
    print(json.dumps(message), flush=True)


async def serve(requests: AsyncIterator[Message], handle: Callable[[Message], Awaitable[Message]]) -> None:
    """Reply to requests concurrently. Raises EOFError at their end, which cancels everything else."""

    async def reply(request: Message) -> None:
        send({"id": request["id"], **await handle(request)})

    async with asyncio.TaskGroup() as tasks:
        async for request in requests:
            tasks.create_task(reply(request))
        raise EOFError
