"""Work that a handler submits inherits the headers, the labels and the trace of the running job."""

import contextvars
import importlib.util
import json
import unittest
from typing import Any
from unittest import mock

from attempt_case import AttemptCase
from swim_orchestrator import Context, JobRequest, Swim, SwimError
from swim_orchestrator._failover import Caller
from swim_orchestrator._requests import submit_request
from swim_orchestrator._tracing import trace_metadata

_TRACE = "0af7651916cd43dd8448eb211c80319c"
_PARENT = {"traceparent": f"00-{_TRACE}-b7ad6b7169203331-01", "tracestate": "a=b"}


class HeaderTests(AttemptCase):
    def test_headers_are_inherited_unless_the_call_sets_or_removes_them(self) -> None:
        explicit = {"user": "ada", "region": None}
        job = JobRequest("a:b", headers=explicit)
        self.assertEqual({"user": "ada"}, dict(job._finalize("").headers))
        seen: list[dict[str, str]] = []

        def enqueue(_: Context) -> None:
            seen.extend(dict(r.headers) for r in (job._finalize(""), submit_request("tasks: []", None, {"headers": explicit}, "")))

        inherited = {"tenant": "acme", "swim-labels": "customer=42", "swim-from-report": "1"}
        others = {"user": "bob", "region": "eu", "swim-sensitive": "token", "swim-report-limit": "1 a:b"}
        self.start(enqueue, fields={"headers": inherited | others})
        self.outcome()
        self.assertEqual([inherited | {"user": "ada"}] * 2, seen)

    def test_inheritance_ends_with_the_attempt(self) -> None:
        copies: list[contextvars.Context] = []
        fields = {"headers": {"tenant": "acme"}, "namespace": "default", "workflow_id": "w"}
        self.start(lambda job: copies.append(contextvars.copy_context()), fields=fields)
        self.outcome()
        request = copies[0].run(JobRequest("a:b")._finalize, "")
        self.assertEqual(({}, ""), (dict(request.headers), request.enqueued_by))

    def test_a_failure_handler_passes_on_the_mark_that_the_node_has_set(self) -> None:
        def enqueue(job: Context, **failure: object) -> dict[str, str]:
            return dict(JobRequest("a:b")._finalize("").headers)

        report = {"attempts": 1, "code": "E", "id": "w", "key": None, "message": "", "name": "a:c"}
        for headers in [{"swim-from-report": "1"}, {}]:
            self.start(enqueue, "swim-job", {"arguments_json": json.dumps(report), "headers": headers})
            self.assertEqual(headers, json.loads(self.outcome().output_json))

    def test_the_trace_passes_on(self) -> None:
        self.assertEqual([], trace_metadata())
        self.start(lambda job: dict(trace_metadata()), fields=_PARENT)
        self.assertRegex(self.outcome().output_json, f'00-{_TRACE}-.*"a=b"')


@unittest.skipUnless(importlib.util.find_spec("opentelemetry") and importlib.util.find_spec("opentelemetry.sdk"), "Needs OpenTelemetry")
class SpanTests(AttemptCase):
    exporter: Any

    @classmethod
    def setUpClass(cls) -> None:
        from opentelemetry import trace
        from opentelemetry.sdk.trace import TracerProvider
        from opentelemetry.sdk.trace.export import SimpleSpanProcessor
        from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter

        cls.exporter, provider = InMemorySpanExporter(), TracerProvider()
        provider.add_span_processor(SimpleSpanProcessor(cls.exporter))
        trace.set_tracer_provider(provider)

    def test_an_attempt_runs_in_a_span_that_is_the_parent_of_what_it_enqueues(self) -> None:
        async def enqueue(job: Context) -> str:
            return dict(trace_metadata())["traceparent"]

        self.start(enqueue, fields=_PARENT)
        output = self.outcome().output_json
        span = self.exporter.get_finished_spans()[-1]
        self.assertEqual(f'"00-{_TRACE}-{span.context.span_id:016x}-01"', output)
        self.assertEqual(("a:b", "CONSUMER", 0xB7AD6B7169203331), (span.name, span.kind.name, span.parent.span_id))
        self.assertEqual("a", span.attributes["messaging.destination.name"])

    def test_work_is_sent_in_a_producer_span(self) -> None:
        sent = []

        async def call(_: object, method: str, request: Any, **options: object) -> Any:
            sent.append(dict(trace_metadata())["traceparent"])
            if method == "SubmitWorkflow":
                raise SwimError("INVALID_ARGUMENT", "No tasks.")
            return mock.Mock(workflow_id="id-1", warnings=[])

        with mock.patch.object(Caller, "call", call), Swim() as swim:
            swim.enqueue("mail:send")
            self.assertRaises(SwimError, swim.submit, {"tasks": []})
        job, document = spans = self.exporter.get_finished_spans()[-2:]
        self.assertEqual([f"{span.context.span_id:016x}" for span in spans], [header.split("-")[2] for header in sent])
        self.assertEqual(("submit mail:send", "PRODUCER"), (job.name, job.kind.name))
        self.assertEqual(("mail", "id-1"), (job.attributes["messaging.destination.name"], job.attributes["messaging.message.id"]))
        self.assertEqual(("submit", "INVALID_ARGUMENT"), (document.name, document.attributes["error.type"]))

    def test_a_failed_span_has_the_message_only_without_sensitive_values(self) -> None:
        for headers in ({}, {"swim-sensitive": "token"}):
            self.start(lambda job: int("hush"), fields={"headers": headers})
            self.outcome()
            span = self.exporter.get_finished_spans()[-1]
            self.assertEqual(("ERROR", "ValueError"), (span.status.status_code.name, span.attributes["error.type"]))
            self.assertEqual(not headers, "hush" in span.to_json())
