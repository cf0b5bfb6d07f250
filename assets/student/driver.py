"""Runs a student's Python file for `paxoscope test`, whose --help describes the protocol."""
import sys

# With `python -c`, a json.py in the current directory would shadow the standard library.
sys.path = [entry for entry in sys.path if entry]

import builtins
import io
import json
import os
import reprlib
import threading
import time
import traceback
import types

MAX_CALL_SECONDS = 3
MAX_PRINTED_CHARS = 500
WATCHDOG_TICKS_PER_SECOND = 4

PATH = os.path.abspath(sys.argv[1])
FOLDER = os.path.dirname(PATH)


class UsageError(BaseException):
    """Raised if the student's code breaks the interface. `except Exception` can't catch it."""

    def __init__(self, message, function=None):
        super().__init__(message)
        self.code = getattr(function, "__code__", None)


class Printed(io.TextIOBase):
    """Collects the beginning of what the student's code prints."""

    encoding = "utf-8"
    text = ""

    def write(self, text):
        if len(self.text) < MAX_PRINTED_CHARS:
            self.text = (self.text + text)[:MAX_PRINTED_CHARS]
        return len(text)

    def reconfigure(self, **_options):
        pass


def refuse_input(*_args):
    raise UsageError("input() can't be used: the test calls your code without a keyboard")


def to_ballot(value):
    round_, leader = value
    if type(round_) is not int or type(leader) is not int:
        raise TypeError
    return round_, leader


def to_pvalues(value):
    if isinstance(value, dict):
        # Either slot: (ballot, command) or slot: (ballot, slot, command).
        value = [(entry[0], slot, entry[-1]) for slot, entry in value.items()]
    pvalues = [(to_ballot(ballot), slot, command) for ballot, slot, command in value]
    for _, slot, command in pvalues:
        if type(slot) is not int or type(command) is not str:
            raise TypeError
    return pvalues


def bad_return(function, value, expected):
    return UsageError(f"it returned {reprlib.repr(value)}; expected {expected}", function)


def location(frames):
    """Returns the file and line of the innermost frame that is in the student's code."""
    for filename, line in reversed(frames):
        if filename == PATH:
            return {"line": line}
        if filename.startswith(FOLDER + os.sep) and not filename.startswith(os.path.dirname(os.__file__)):
            return {"file": os.path.relpath(filename, FOLDER), "line": line}
    return {}


class Driver:
    def __init__(self):
        # Keep the pipes to ourselves, so that print() and input() can't disturb the protocol.
        self.requests = os.fdopen(os.dup(0), "rb")
        self.responses = os.fdopen(os.dup(1), "w")
        os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
        os.dup2(os.open(os.devnull, os.O_WRONLY), 1)
        self.printed = sys.stdout = sys.stderr = Printed()
        builtins.input = refuse_input

        self.module = types.ModuleType("student_program")
        self.acceptors = {}
        self.current = None  # The call in progress, if any.

    def load(self):
        self.current = {"call": "load"}
        self.module.__file__ = PATH
        sys.modules[self.module.__name__] = self.module
        sys.path.insert(0, FOLDER)
        sys.argv = [PATH]
        # compile() honors a BOM and a coding line if it is given bytes.
        with open(PATH, "rb") as file:
            exec(compile(file.read(), PATH, "exec"), vars(self.module))
        roles = {"acceptor": "Acceptor", "leader": "choose"}
        return {"roles": [role for role, name in roles.items() if hasattr(self.module, name)]}

    def acceptor(self, call):
        number = call["acceptor"]
        if number not in self.acceptors:
            self.current = {"call": "Acceptor"}
            self.acceptors[number] = self.module.Acceptor()
            self.current = call
        return self.acceptors[number]

    def p1a(self, call):
        method = self.acceptor(call).p1a
        value = method(tuple(call["ballot"]))
        if value is None:
            return {}
        try:
            ballot, accepted = value
            return {"ballot": to_ballot(ballot), "accepted": to_pvalues(accepted)}
        except (TypeError, ValueError, LookupError):
            expected = "a ballot and a list of (ballot, slot, command), like ((0, 1), [((0, 0), 1, 'A')])"
            raise bad_return(method, value, expected) from None

    def p2a(self, call):
        method = self.acceptor(call).p2a
        value = method(tuple(call["ballot"]), call["slot"], call["command"])
        if value is None:
            return {}
        try:
            return {"ballot": to_ballot(value)}
        except (TypeError, ValueError):
            raise bad_return(method, value, "a ballot, like (0, 1)") from None

    def choose(self, call):
        accepted = [(tuple(ballot), command) for ballot, command in call["accepted"]]
        allowed = [call["wanted"]] + [command for _, command in accepted]
        value = self.module.choose(call["wanted"], accepted)
        if value is None or value not in allowed:
            raise bad_return(self.module.choose, value, "`wanted` or a command from `accepted`, like 'A'")
        return {"command": value}

    def traced(self, handler, call):
        """Makes a call, and records its output and the line that it returned from."""
        trace = {}

        def on_event(frame, event, _value):
            code = frame.f_code
            if event == "return" and code.co_filename == PATH and code.co_name == call["call"]:
                trace["line"] = frame.f_lineno

        self.printed.text = ""
        sys.setprofile(on_event)
        try:
            result = handler(call)
        finally:
            sys.setprofile(None)
        return {**result, **trace, "printed": self.printed.text.encode(errors="replace").decode()}

    def handle(self, request):
        if request.get("reset"):
            self.acceptors.clear()
        handlers = {"p1a": self.p1a, "p2a": self.p2a, "choose": self.choose}
        tracing = request.get("trace")
        results = []
        for call in request["calls"]:
            self.current = call
            handler = handlers[call["call"]]
            results.append(self.traced(handler, call) if tracing else handler(call))
        return {"results": results}

    def describe_current(self):
        call = self.current
        name = call["call"]
        if name == "load":
            return "while loading the file"
        if name == "choose":
            arguments = [call["wanted"], [(tuple(ballot), command) for ballot, command in call["accepted"]]]
        else:
            arguments = [call[key] for key in ("ballot", "slot", "command") if key in call]
            arguments = [tuple(value) if isinstance(value, list) else value for value in arguments]
        return f"in {name}({', '.join(map(repr, arguments))})"

    def report(self, message, frames):
        self.respond({"error": f"{self.describe_current()}: {message}", **location(frames)})

    def report_exception(self, error):
        frames = [(frame.filename, frame.lineno) for frame in traceback.extract_tb(error.__traceback__)]
        message = f"{type(error).__name__}: {error}"
        if isinstance(error, SyntaxError):
            frames.append((error.filename or PATH, error.lineno or None))
            message = f"{type(error).__name__}: {error.msg}"
        elif isinstance(error, SystemExit):
            message = "it called exit()"
        elif isinstance(error, UsageError):
            message = str(error)
            if error.code:
                frames.append((error.code.co_filename, error.code.co_firstlineno))
        self.report(message.rstrip(": "), frames)

    def watchdog(self):
        """Ends the process if a call hangs. Counting ticks is fair on an overloaded machine."""
        watched, ticks = None, 0
        while ticks < MAX_CALL_SECONDS * WATCHDOG_TICKS_PER_SECOND:
            time.sleep(1 / WATCHDOG_TICKS_PER_SECOND)
            call = self.current
            ticks = ticks + 1 if call is not None and call is watched else 0
            watched = call
        stack = traceback.extract_stack(sys._current_frames()[threading.main_thread().ident])
        message = f"still running after {MAX_CALL_SECONDS} seconds; is there an endless loop?"
        self.report(message, [(frame.filename, frame.lineno) for frame in stack])
        os._exit(1)

    def respond(self, response):
        self.current = None
        self.responses.write(json.dumps(response, separators=(",", ":"), check_circular=False) + "\n")
        self.responses.flush()

    def serve(self):
        threading.Thread(target=self.watchdog, daemon=True).start()
        try:
            self.respond(self.load())
            for line in self.requests:
                self.respond(self.handle(json.loads(line)))
        except BaseException as error:
            if self.current is not None:
                self.report_exception(error)
        # Don't wait for threads that the student's code may have started.
        os._exit(0)


Driver().serve()
