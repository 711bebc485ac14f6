#!/usr/bin/env python3
"""The driver of the Python package, for the cases that every client passes: driver.py has the lines that it reads and writes.

With `--asyncio` it uses AsyncClient, else Client, with a thread for each call. With `--opentelemetry` gRPC's channels are instrumented.
"""

import asyncio
import json
import sys
import threading

import holdfast
from google.protobuf import json_format
from holdfast.v1 import ledger_pb2 as pb

OUTCOMES = [
    (holdfast.NotExecuted, "notExecuted"),
    (holdfast.OutcomeUnknown, "unknown"),
    (holdfast.Invalid, "invalid"),
    (holdfast.Denied, "denied"),
    (holdfast.Unsupported, "unsupported"),
    (holdfast.Refused, "refused"),
    (holdfast.Closed, "closed"),
    (holdfast.Cancelled, "cancelled"),
    (holdfast.OutOfRange, "outOfRange"),
]


def keywords(options):
    names = {"leaderHints": "leader_hints", "tokenFile": "token_file"}
    if "tls" in options:
        options = {**options, "tls": holdfast.Tls(options["tls"]["caFile"])}
    return {names.get(name, name): value for name, value in options.items()}


def say(number, **line):
    sys.stdout.write(json.dumps({"id": number, **line}) + "\n")
    sys.stdout.flush()


def python_name(method):
    return "".join("_" + letter.lower() if letter.isupper() else letter for letter in method).lstrip("_")


def fields_of(method, request):
    """As a program writes it: what is not named is not given. What was sent before is given as the message that it was."""
    message = json_format.ParseDict(request, getattr(pb, f"{method}Request")())
    if "resent" in request:
        return [message], {}
    fields = given_fields(message, request)
    if "lots" in fields:
        fields["lots"] = list(map(given_fields, message.lots, request["lots"]))
    return [], fields


def given_fields(message, given):
    return {field.name: getattr(message, field.name) for field in message.DESCRIPTOR.fields if field.json_name in given}


def answer(result):
    return {"outcome": "answer", "result": json_format.MessageToDict(result)}


def failure(error):
    line = {"outcome": next(name for kind, name in OUTCOMES if isinstance(error, kind)), "message": str(error)}
    if isinstance(error, (holdfast.Closed, holdfast.Cancelled)):
        line["mayHaveBeenExecuted"] = error.may_have_been_executed
    if getattr(error, "request", None) is not None:
        line["request"] = json_format.MessageToDict(error.request)
    return line


class Threads:
    """Each call in a thread of its own."""

    def __init__(self):
        self.client = None
        self.threads = []

    def open(self, number, options):
        self.client = holdfast.Client(**keywords(options))
        say(number, outcome="ok", lacks=["cancel"])

    def begin(self, number, work, *arguments):
        thread = threading.Thread(target=self.run, args=[number, work, *arguments])
        self.threads.append(thread)
        thread.start()

    def run(self, number, work, *arguments):
        try:
            line = work(*arguments)
        except holdfast.Error as error:
            line = failure(error)
        say(number, **line)

    def call(self, method, request, timeout):
        given, fields = fields_of(method, request)
        return answer(getattr(self.client, python_name(method))(*given, timeout=timeout, **fields))

    def watch(self, request, count, timeout):
        events = []
        for event in self.client.watch(timeout=timeout, **fields_of("Watch", request)[1]):
            if event.HasField("change") or event.HasField("warehouse_change"):
                events.append(json_format.MessageToDict(event))
            if len(events) == count:
                return {"outcome": "answer", "events": events}

    def close(self, number):
        self.client.close()
        for thread in self.threads:
            thread.join()
        self.threads = []
        say(number, outcome="ok")

    def main(self):
        for text in sys.stdin:
            take(self, json.loads(text))


class Tasks:
    """Each call in a task of its own."""

    def __init__(self):
        self.client = None
        self.tasks = {}

    def open(self, number, options):
        self.client = holdfast.AsyncClient(**keywords(options))
        say(number, outcome="ok")

    def begin(self, number, work, *arguments):
        self.tasks[number] = asyncio.create_task(self.run(number, work, *arguments))

    async def run(self, number, work, *arguments):
        try:
            line = await work(*arguments)
        except holdfast.Error as error:
            line = failure(error)
        except asyncio.CancelledError as error:
            line = failure(holdfast.Cancelled.of(error))
        say(number, **line)

    async def call(self, method, request, timeout):
        given, fields = fields_of(method, request)
        return answer(await getattr(self.client, python_name(method))(*given, timeout=timeout, **fields))

    async def watch(self, request, count, timeout):
        events = []
        async for event in self.client.watch(timeout=timeout, **fields_of("Watch", request)[1]):
            if event.HasField("change") or event.HasField("warehouse_change"):
                events.append(json_format.MessageToDict(event))
            if len(events) == count:
                return {"outcome": "answer", "events": events}

    def cancel(self, number, call):
        self.tasks[call].cancel()
        say(number, outcome="ok")

    def close(self, number):
        async def end():
            await self.client.close()
            await asyncio.gather(*self.tasks.values())
            say(number, outcome="ok")

        self.closing = asyncio.create_task(end())

    def main(self):
        asyncio.run(self.listen())

    async def listen(self):
        loop = asyncio.get_running_loop()
        while text := await loop.run_in_executor(None, sys.stdin.readline):
            take(self, json.loads(text))


def take(side, line):
    number = line["id"]
    timeout = line["timeoutMs"] / 1000 if "timeoutMs" in line else None
    if "open" in line:
        side.open(number, line["open"])
    elif "call" in line:
        side.begin(number, side.call, line["call"], line["request"], timeout)
    elif "watch" in line:
        side.begin(number, side.watch, line["watch"], line["events"], timeout)
    elif "cancel" in line:
        side.cancel(number, line["cancel"])
    elif "close" in line:
        side.close(number)
    else:
        sys.exit(f"not understood: {line}")


if __name__ == "__main__":
    if "--opentelemetry" in sys.argv:
        from opentelemetry.instrumentation.grpc import GrpcAioInstrumentorClient, GrpcInstrumentorClient

        GrpcInstrumentorClient().instrument()
        GrpcAioInstrumentorClient().instrument()
    (Tasks() if "--asyncio" in sys.argv else Threads()).main()
