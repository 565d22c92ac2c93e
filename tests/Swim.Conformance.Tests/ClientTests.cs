using System.Text.Json.Nodes;
using Google.Protobuf;
using Grpc.Core;

namespace Swim.Conformance.Tests;

[Trait("Speed", "Slow")]
public sealed class ClientTests(SharedSessions shared, ITestOutputHelper output) : ConformanceCases(output), IClassFixture<SharedSessions>
{
    private const string Id = "0123456789abcdef0123456789abcdef", NewestId = "fedcba9876543210fedcba9876543210";
    private const string NewJob = $$"""{"id":"{{Id}}","existing":false}""";

    private static readonly SubmitWorkflowResponse AlreadyStored = new() { WorkflowId = Id, Existing = true };
    private static readonly object Arguments = new { to = "a@example.org" };
    private static readonly object Replace =
        new { op = "enqueue", handler = "mail:send", arguments = Arguments, key = "k", ifKeyExists = "replace" };

    private readonly Transcript<ClientCall> _calls = new();

    [Theory, CSharp, TypeScript, Python]
    public async Task Enqueue_sends_its_options_and_no_defaults(Language language)
    {
        var command =
            new { op = "enqueue", handler = "mail:send", arguments = Arguments, key = "k", delayMs = 300_000, headers = new { a = "b" } };
        var reply = await RunAsync(language, command, static _ => AlreadyStored);
        Expect.Json($$"""{"id":"{{Id}}","existing":true}""", reply);
        var request = Requests<EnqueueJobRequest>()[0];
        Expect.Json("""{"to":"a@example.org"}""", request.ArgumentsJson);

        // A call ID does no harm without a rule for the key.
        (request.ArgumentsJson, request.CallId, request.CallIsNew) = ("", "", false);
        Assert.Equal(new EnqueueJobRequest { Handler = "mail:send", Key = "k", DelayMs = 300_000, Headers = { ["a"] = "b" } }, request);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task An_enqueue_whose_response_is_lost_is_repeated_on_another_node_with_the_same_generated_key(Language language)
    {
        var command = new { op = "enqueue", handler = "mail:send", arguments = Arguments };
        Expect.Json(NewJob, await RunWithLostResponseAsync(language, command, AlreadyStored));
        var key = Assert.Single(Requests<EnqueueJobRequest>().Select(static request => request.Key).Distinct());
        Assert.Matches("^[0-9a-f]{32}$", key);
        Assert.All(Requests<EnqueueJobRequest>(), static request => Assert.True(request.KeyIsGenerated));

        await RunAsync(language, command, static _ => new SubmitWorkflowResponse { WorkflowId = Id });
        Assert.NotEqual(key, Requests<EnqueueJobRequest>()[^1].Key);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_replacement_whose_response_is_lost_is_repeated_with_the_same_call_ID(Language language)
    {
        var before = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();
        Expect.Json(NewJob, await RunWithLostResponseAsync(language, Replace, new SubmitWorkflowResponse { WorkflowId = Id }));
        var (key, rule, callId) = Assert.Single(
            Requests<EnqueueJobRequest>().Select(static request => (request.Key, request.IfKeyExists, request.CallId)).Distinct());
        Assert.Equal(("k", IfKeyExists.Replace), (key, rule));
        Assert.Matches("^[0-9a-f]{32}$", callId);
        Assert.InRange(Convert.ToInt64(callId[..16], 16) / 1_000, before - 1_000, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() + 1_000);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_call_that_is_out_of_order_is_repeated_with_the_ID_that_the_node_offers(Language language)
    {
        var error = new Error { Code = "CALL_OUT_OF_ORDER", Message = "A later call has arrived.", CallId = NewestId };
        var reply = await RunAsync(language, Replace, call => call.Request is EnqueueJobRequest { CallIsNew: true }
            ? throw ClientCall.Rejection(StatusCode.FailedPrecondition, error)
            : new SubmitWorkflowResponse { WorkflowId = Id });
        Expect.Json(NewJob, reply);
        Assert.Equal(NewestId, Requests<EnqueueJobRequest>()[^1].CallId);
    }

    [Theory, TypeScript, Python]
    public async Task A_batch_whose_response_is_lost_is_repeated_on_another_node_with_the_same_generated_keys(Language language)
    {
        var command = new { op = "enqueueMany", handler = "mail:send", arguments = new[] { Arguments, Arguments } };
        var answer = new BatchAnswer { Submitted = AlreadyStored };
        var reply = await RunWithLostResponseAsync(language, command, new SubmitWorkflowsResponse { Answers = { answer, answer } });
        Expect.Json($$"""{"jobs":[{{NewJob}},{{NewJob}}]}""", reply);
        var request = Assert.Single(Requests<EnqueueJobsRequest>().Distinct());
        Assert.Equal(2, request.Jobs.Where(static job => job.KeyIsGenerated).DistinctBy(static job => job.Key).Count());
    }

    [Theory, TypeScript, Python]
    public async Task A_job_of_a_batch_that_is_retried_does_not_replace_a_later_job_with_its_key(Language language)
    {
        var command = new { op = "enqueueMany", handler = "mail:send", key = "k", arguments = new[] { new { n = 1 }, new { n = 2 } } };
        var busy = new BatchAnswer { Status = (int)StatusCode.ResourceExhausted, Error = new() { Code = "BUSY", Retryable = true } };
        var (received, stored) = (0, new Transcript<string>());
        await RunAsync(
            language, command, call => new SubmitWorkflowsResponse { Answers = { ((EnqueueJobsRequest)call.Request).Jobs.Select(Store) } });
        Assert.Equal(["""{"n":1}""", """{"n":2}"""], stored.Items.Distinct());

        BatchAnswer Store(EnqueueJobRequest job)
        {
            if (Interlocked.Increment(ref received) == 1) return busy;
            stored.Add(job.ArgumentsJson);
            return new BatchAnswer { Submitted = new() { WorkflowId = Id } };
        }
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_submission_whose_response_is_lost_is_repeated_on_another_node_with_the_same_generated_key(Language language)
    {
        var command = new { op = "submit", document = "name: order", input = new { order = 7 } };
        Expect.Json(NewJob, await RunWithLostResponseAsync(language, command, AlreadyStored));
        var request = Assert.Single(Requests<SubmitWorkflowRequest>().DistinctBy(static each => (each.IdempotencyKey, each.CallId)));
        Assert.Matches("^[0-9a-f]{32}$", request.IdempotencyKey);
        Assert.Equal(("name: order", false), (request.Document, request.KeyIsCustom));
        Expect.Json("""{"order":7}""", request.InputJson);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_signal_whose_response_is_lost_is_repeated_with_the_same_event_ID(Language language)
    {
        var command = new { op = "signal", id = Id, name = "approved", payload = new { by = "ann" } };
        Expect.Json("{}", await RunWithLostResponseAsync(language, command, new SignalWorkflowResponse { WorkflowId = Id }));
        var request = Assert.Single(Requests<SignalWorkflowRequest>().DistinctBy(static request => request.EventId));
        Assert.NotEmpty(request.EventId);
        Assert.Equal((Id, "approved"), (request.WorkflowId, request.Name));
        Expect.Json("""{"by":"ann"}""", request.PayloadJson);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_cancellation_whose_response_is_lost_is_repeated(Language language)
    {
        var response = new CancelWorkflowResponse { State = WorkflowState.Cancelling };
        Expect.Json("{}", await RunWithLostResponseAsync(language, new { op = "cancel", id = Id }, response));
        Assert.All(Requests<CancelWorkflowRequest>(), static request => Assert.Equal((Id, false), (request.WorkflowId, request.Force)));
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task Only_an_unknown_method_is_reported_as_a_node_that_is_too_old(Language language)
    {
        Assert.Equal("MEMBER_TOO_OLD", await CodeForAsync("Method is unimplemented."));
        Assert.Equal("UNIMPLEMENTED", await CodeForAsync("A matrix can't have 'include'."));

        async Task<string?> CodeForAsync(string message)
        {
            var error = new Error { Code = "UNIMPLEMENTED", Message = message };
            return (string?)(await RunAsync(language, Replace, _ => throw ClientCall.Rejection(StatusCode.Unimplemented, error)))["error"];
        }
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task A_rejection_reaches_the_caller_with_the_nodes_code_and_message(Language language)
    {
        var error = new Error { Code = "KEY_TAKEN", Message = "Another handler's job has the key." };
        var reply = await RunAsync(language, Replace, _ => throw ClientCall.Rejection(StatusCode.AlreadyExists, error));
        Assert.Equal(error.Code, (string?)reply["error"]);
        Assert.Contains(error.Message, (string?)reply["message"], StringComparison.Ordinal);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task Result_keeps_waiting_on_another_node_after_a_crash(Language language)
    {
        var finished = new Workflow { WorkflowId = Id, State = WorkflowState.Succeeded, OutputJson = "[7]" };
        Expect.Json("""{"output":[7]}""", await RunWithLostResponseAsync(language, new { op = "result", id = Id }, finished));
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task Result_throws_the_error_of_the_failed_task(Language language)
    {
        var task = new V1.Task { Id = "charge", State = TaskState.Failed, Error = new Error { Code = "DECLINED", Message = "No funds." } };
        var failed = new Workflow { WorkflowId = Id, State = WorkflowState.Failed, Tasks = { task } };
        var reply = await RunAsync(language, new { op = "result", id = Id }, _ => failed);
        Assert.Equal("DECLINED", (string?)reply["error"]);
        Assert.Contains("No funds.", (string?)reply["message"], StringComparison.Ordinal);
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task Result_follows_a_run_that_continues_as_a_new_one_even_if_the_old_run_expires(Language language)
    {
        var reply = await RunAsync(language, new { op = "result", id = Id }, call => (GetWorkflowRequest)call.Request switch
        {
            { WorkflowId: NewestId } => Run(NewestId, WorkflowState.Succeeded, "\"last\""),
            _ when _calls.Items.Count > 5 => throw ClientCall.Rejection(StatusCode.NotFound, new Error { Code = "COLLECTED" }),
            { WaitMs: > 0 } or { FollowChain: true } => Run(NewestId, WorkflowState.Running, ""),
            _ => Run(Id, WorkflowState.Succeeded, "null"),
        });
        Expect.Json("""{"output":"last"}""", reply);

        static Workflow Run(string id, WorkflowState state, string output) => new()
        {
            WorkflowId = id,
            State = state,
            OutputJson = output,
            Chain = new() { RunNumber = id == Id ? 2 : 3, NextId = id == Id ? NewestId : "", NewestId = NewestId, Followed = true },
        };
    }

    [Theory, CSharp, TypeScript, Python]
    public async Task Result_does_not_follow_a_chain_whose_runs_are_separate_pieces_of_work(Language language)
    {
        var reply = await RunAsync(language, new { op = "result", id = Id }, static call => (GetWorkflowRequest)call.Request switch
        {
            { WorkflowId: Id } => new Workflow
            {
                WorkflowId = Id,
                State = WorkflowState.Succeeded,
                OutputJson = "null",
                Chain = new() { RunNumber = 1, NextId = NewestId, NewestId = NewestId },
            },
            _ => new Workflow { WorkflowId = NewestId, State = WorkflowState.Succeeded, OutputJson = "7" },
        });
        Expect.Json("""{"output":null}""", reply);
    }

    private List<T> Requests<T>() => [.. _calls.Items.Select(static call => call.Request).Cast<T>()];

    private async Task<JsonNode> RunAsync(Language language, object command, Func<ClientCall, IMessage> answer)
    {
        var session = await SharedClientAsync(shared, language);
        session.Cluster.Answer = call =>
        {
            _calls.Add(call);
            return answer(call);
        };
        return await session.Program.RunAsync(command);
    }

    // The first node to receive the request crashes before it responds, and does so again on every retry.
    private async Task<JsonNode> RunWithLostResponseAsync(Language language, object command, IMessage response)
    {
        var reply = await RunAsync(language, command, call =>
        {
            if (call.Node == _calls.Items[0].Node) call.Node.CutConnections();
            return response;
        });
        Assert.True(_calls.Items.DistinctBy(static call => call.Node).Count() > 1, $"The client tried only one node, and replied {reply}");
        return reply;
    }
}
