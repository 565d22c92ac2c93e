using System.Text;
using Swim.Core.Contract;
using Swim.Core.Primitives;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Execution;

public sealed class WorkerAttemptTests
{
    private readonly WorkerKernel _node = new();

    [Fact]
    public void The_least_busy_worker_gets_the_next_task_and_none_gets_more_than_its_slots()
    {
        _node.Connect(slots: 2);
        _node.Connect(slots: 3);
        Submit(tasks: 9);

        Assert.Equal([1, 2, 1, 2, 2], _node.Assigned.Select(static attempt => attempt.Connection));
        _node.End(_node.Assigned.Peek());
        Assert.Equal((6, 1), (_node.Assigned.Count, _node.Assigned.Last().Connection));
    }

    [Fact]
    public void Checkpoints_are_stored_every_five_seconds_and_the_last_reaches_the_next_attempt()
    {
        var attempt = Begin();
        var before = _node.Records;
        for (var step = 1; step <= 200; step++)
            SayAndPass(attempt, new CheckpointInput(attempt.Token, Encoding.UTF8.GetBytes($"{step}")), 100);
        Assert.InRange(_node.Records - before, 4, 5);

        _node.Connect();
        SayAndPass(attempt, new WorkerGone(), 9_000);
        Assert.Empty(_node.Assigned);
        _node.Pass(1_500);

        Assert.Equal("200"u8, _node.Assigned.Single().Dispatch.ForWorker!.Checkpoint.Span);
    }

    [Fact]
    public void A_retired_worker_gets_no_task_and_the_attempt_of_one_that_exited_does_not_wait_for_its_lease()
    {
        var attempt = Begin();
        var (retired, other) = (_node.Connect(), _node.Connect());

        _node.Say(0, new WorkerRetired($"w{retired}"));
        _node.Say(0, new WorkerExited($"w{attempt.Connection}"));
        _node.Pass(100);

        Assert.Equal(other, _node.Assigned.Single().Connection);
    }

    [Fact]
    public void A_stalled_worker_keeps_its_attempt_but_gets_no_task_until_it_recovers()
    {
        _node.Connect(slots: 2);
        Submit(tasks: 1);
        var running = _node.Assigned.Dequeue();
        _node.Stalled.Add(running.Connection);
        _node.Say(running.Connection, new WorkerHeartbeat(IsStalled: true));

        Submit(tasks: 1);
        _node.Pass(30_000);
        Assert.Equal((0, TaskState.Running), (_node.Assigned.Count, LogOf(running).Task.State));

        _node.Stalled.Clear();
        _node.Pass(1_500);
        Assert.Single(_node.Assigned);
    }

    [Theory]
    [InlineData(true, TaskState.Running)]
    [InlineData(false, TaskState.Failed)]
    internal void A_timeout_is_a_failure_only_if_the_handler_was_called(bool isNotStarted, TaskState expected)
    {
        var attempt = Begin(heartbeatTimeout: TimeSpan.FromSeconds(1));
        _node.Pass(2_000);
        Assert.Single(_node.Cancelled);

        var stopped = new ResultInput(attempt.Token, AttemptOutcomeKind.Stopped, default, TaskFailure.None) { IsNotStarted = isNotStarted };
        SayAndPass(attempt, stopped, 500);

        Assert.Equal((expected, isNotStarted ? 1 : 0), (LogOf(attempt).Task.State, _node.Assigned.Count));
    }

    [Theory]
    [InlineData("", """{"swim-from-report":"1"}""")]
    [InlineData("""{"swim-report-limit":"2 a:b","tenant":"7"}""", """{"swim-from-report":"1","tenant":"7"}""")]
    public void The_call_of_a_failure_handler_is_marked(string headers, string expected)
    {
        _node.Connect();
        _node.Ask(_node.Submission() with { Options = new() { FailureHandler = "a:b", Headers = Encoding.UTF8.GetBytes(headers) } });
        _node.Pass(2_000);

        _node.End(_node.Assigned.Dequeue(), hasFailed: true);
        _node.Pass(2_000);

        Assert.Equal(expected, Encoding.UTF8.GetString(_node.Assigned.Single().Dispatch.ForWorker!.Headers.Span));
    }

    [Fact]
    public void Progress_is_a_sign_of_life_and_is_shown_without_a_write()
    {
        var attempt = Begin(heartbeatTimeout: TimeSpan.FromSeconds(3));
        var before = _node.Records;
        for (var step = 1; step <= 20; step++) SayAndPass(attempt, new ProgressInput(attempt.Token, new TaskProgress(step, "")), 1_000);
        Assert.Equal((20, before), (LogOf(attempt).Task.Progress!.Millionths, _node.Records));

        _node.Pass(8_000);

        Assert.Equal("HEARTBEAT_TIMEOUT", LogOf(attempt).Task.Failure!.Code);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(10)]
    public void Of_a_long_log_the_end_is_kept(int pauseMs)
    {
        var attempt = Begin();
        for (var line = 0; line < 5_000; line++) SayAndPass(attempt, new LogInput(attempt.Token, "info", $"{line,100}"), pauseMs);
        _node.End(attempt);

        var log = LogOf(attempt);
        Assert.Equal(5_000, log.Next);
        Assert.InRange(log.Entries.Sum(static entry => entry.Bytes), 64 * 1024, 72 * 1024);
        Assert.Equal(
            Enumerable.Range(0, 5_000).TakeLast(log.Entries.Count).Select(line => $"{line,100}"), log.Entries.Select(entry => entry.Text));
    }

    [Fact]
    public void When_the_logs_of_a_workflow_are_full_those_of_failures_are_still_kept()
    {
        _node.Connect(slots: 220);
        Submit(tasks: 220);
        var attempts = _node.Assigned.ToList();
        foreach (var attempt in attempts.SelectMany(static attempt => Enumerable.Repeat(attempt, 8)))
            _node.Say(attempt.Connection, new LogInput(attempt.Token, "info", new string('x', 8_000)));
        _node.Pass(3_000);

        _node.End(attempts[^2]);
        _node.End(attempts[^1], hasFailed: true);

        Assert.Equal([8, 0, 8], new[] { attempts[0], attempts[^2], attempts[^1] }.Select(attempt => LogOf(attempt).Entries.Count));
    }

    [Fact]
    public void A_task_that_three_workers_died_of_is_poisoned()
    {
        var attempt = Begin();
        for (var next = attempt; next is not null; _node.Assigned.TryDequeue(out next))
        {
            _node.Connect();
            SayAndPass(next, new WorkerGone(), 11_000);
        }

        Assert.Equal((3, "POISONED"), (LogOf(attempt).Attempt, LogOf(attempt).Task.Failure!.Code));
    }

    [Fact]
    public void A_preempted_attempt_saves_a_checkpoint_and_continues_after_the_urgent_task()
    {
        _node.Connect();
        _node.Ask(_node.Submission(fields: ",\"preemptible\":true"));
        _node.Pass(500);
        var first = _node.Assigned.Dequeue();
        _node.Ask(_node.Submission(fields: ",\"priority\":\"high\""));
        _node.Pass(200);
        Assert.Equal(new CancelAtWorker(first.Connection, first.Token, "PREEMPTED"), Assert.Single(_node.Cancelled));
        _node.Say(first.Connection, new CheckpointInput(first.Token, "7"u8.ToArray()));
        _node.End(first, hasFailed: true);
        _node.End(_node.Assigned.Dequeue());
        var again = _node.Assigned.Dequeue().Dispatch;
        Assert.Equal((first.Dispatch.Attempt.Workflow, 2), (again.Attempt.Workflow, again.Attempt.Attempt));
        Assert.Equal("7"u8, again.ForWorker!.Checkpoint.Span);
    }

    [Fact]
    public void So_is_one_whose_worker_always_returns_under_the_same_id()
    {
        _node.SameId = "pod";
        var attempt = Begin();
        for (var crashes = 0; crashes < 12; crashes++)
        {
            _node.Connect();
            _node.Pass(10_000);
        }

        Assert.Equal((10, "POISONED"), (LogOf(attempt).Attempt, LogOf(attempt).Task.Failure!.Code));
    }

    [Fact]
    public void Connecting_again_and_again_keeps_no_attempt_alive()
    {
        _node.SameId = "w";
        var attempt = Begin(heartbeatTimeout: TimeSpan.FromSeconds(3));
        for (var round = 0; round < 60; round++)
        {
            _node.Say(_node.Connect(heartbeatTimeout: TimeSpan.FromSeconds(3), token: attempt.Token), new WorkerGone());
            _node.Pass(200);
        }

        Assert.Equal("HEARTBEAT_TIMEOUT", LogOf(attempt).Task.Failure!.Code);
    }

    [Fact]
    public void Attempts_that_are_stopped_at_once_come_ever_more_slowly()
    {
        var first = Begin();
        _node.Assigned.Enqueue(first);
        for (var step = 0; step < 600; step++)
        {
            if (_node.Assigned.TryDequeue(out var next))
                _node.Say(next.Connection, new ResultInput(next.Token, AttemptOutcomeKind.Stopped, default, TaskFailure.None));
            _node.Pass(100);
        }

        Assert.Equal(12, LogOf(first).Attempt);
    }

    [Fact]
    public void A_token_with_any_other_character_is_none()
    {
        var (token, prng) = (Begin().Token, new Prng(1));
        Assert.NotNull(AttemptToken.Decode(token));
        for (var round = 0; round < 5_000; round++)
        {
            var at = prng.Next(token.Length);
            var changed = $"{token[..at]}{(char)prng.Next(128)}{(prng.Chance(900) ? token[(at + 1)..] : "")}";
            Assert.Equal(changed == token, AttemptToken.Decode(changed) is not null);
        }
    }

    private AssignToWorker Begin(TimeSpan heartbeatTimeout = default)
    {
        _node.Connect(heartbeatTimeout: heartbeatTimeout);
        Submit(tasks: 1);
        return _node.Assigned.Dequeue();
    }

    private void Submit(int tasks)
    {
        _node.Ask(_node.Submission(tasks));
        _node.Pass(2_000);
    }

    private void SayAndPass(AssignToWorker attempt, WorkerInput input, int ms)
    {
        _node.Say(attempt.Connection, input);
        _node.Pass(ms);
    }

    private LogsShown LogOf(AssignToWorker attempt) =>
        (LogsShown)_node.Ask(new LogsCommand("default", attempt.Dispatch.Attempt.Workflow, attempt.Dispatch.TaskName, 0, 0))!;
}
