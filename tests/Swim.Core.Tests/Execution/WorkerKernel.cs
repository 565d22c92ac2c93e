using System.Collections.Immutable;
using System.Text;
using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Membership;
using Swim.Core.Primitives;
using Swim.Core.Replication;
using Swim.Core.Scheduling;
using Swim.Core.Workflows;

namespace Swim.Core.Tests.Execution;

/// <summary>
/// One node on virtual time, whose disk takes no time, with workers that answer pings and do nothing else by themselves.
/// </summary>
internal sealed class WorkerKernel
{
    private static readonly NodeId Self = new(1);

    private readonly StateKernel _kernel;
    private readonly SchedulerCore _scheduler;
    private readonly PriorityQueue<NodeTimer, long> _timers = new();
    private long _ticks;
    private long _number;
    private Reply? _reply;

    public WorkerKernel(bool hasBreakers = false)
    {
        _scheduler = new SchedulerCore(0) { HasWorkerBreakers = hasBreakers };
        _kernel = new(Self, new ReplicaCore(new ReplicaSettings(Self, 7), new Prng(3)), _scheduler);
        var self = new MemberRecord(Self, 1, 0, MemberState.Alive, new MemberMeta("n", "h", 1, 2, 3, "", 0) { Level = ClusterVersion.Latest });
        _kernel.Start(Now);
        _kernel.OnMembers(Now, new MembersSnapshot(1, ImmutableSortedDictionary<NodeId, MemberRecord>.Empty.Add(Self, self), 1));
        Pass(2_000);
    }

    /// <summary>What workers were given, and the caller has not taken.</summary>
    public Queue<AssignToWorker> Assigned { get; } = new();

    /// <summary>What workers were told to stop.</summary>
    public List<CancelAtWorker> Cancelled { get; } = [];

    /// <summary>The connections of the workers whose heartbeats say that they are stalled.</summary>
    public HashSet<long> Stalled { get; } = [];

    /// <summary>Records written to the log.</summary>
    public long Records => _kernel.Appended;

    /// <summary>The ID of all workers; null gives each its own.</summary>
    public string? SameId { get; set; }

    /// <summary>True if workers connect as the processes of an elastic pool.</summary>
    public bool IsSupervised { get; set; }

    /// <summary>The load of each worker, by which its pool decides to kill it.</summary>
    public WorkerLoad LoadOf(string worker) => _scheduler.LoadOf(worker);

    private Now Now => new(_ticks, 1_700_000_000_000 + (_ticks / Now.TicksPerMs));

    /// <summary>A worker of the task a:b connects. Gives its connection.</summary>
    public long Connect(int slots = 1, string[]? capabilities = null, TimeSpan heartbeatTimeout = default, string? token = null)
    {
        var pool = new ServedPool("a", slots, [new HandlerOffer("a:b", 1, TimeSpan.FromHours(1), heartbeatTimeout)]);
        Say(++_number, new WorkerHello(SameId ?? $"w{_number}", [pool], capabilities ?? [], token is null ? [] : [token])
        {
            IsSupervised = IsSupervised,
        });
        return _number;
    }

    /// <summary>A workflow of so many tasks a:b, named t0, t1 and so on.</summary>
    public SubmitCommand Submission(int tasks = 1, string capabilities = "[]", string fields = "", string tool = "a:b")
    {
        var list = Enumerable.Range(0, tasks)
            .Select(at => $$"""{"id":"t{{at}}","tool":"{{tool}}","capabilities":{{capabilities}}{{fields}}}""");
        var read = WorkflowReader.FromCanonical(Encoding.UTF8.GetBytes($$"""{"tasks":[{{string.Join(',', list)}}]}"""));
        var definition = CanonicalWorkflow.Write(read.Definition!);
        return new SubmitCommand(
            WorkflowId.FromKey("default", $"{++_number}", definition, []), "default", "", definition, default, AckLevel.K);
    }

    /// <summary>The answer, if it came at once.</summary>
    public Reply? Ask(Command command)
    {
        _reply = null;
        _kernel.OnCommand(Now, ++_number, command);
        Drain();
        return _reply;
    }

    public void Say(long connection, WorkerInput input)
    {
        _kernel.OnWorker(Now, connection, input);
        Drain();
    }

    public void End(AssignToWorker attempt, bool hasFailed = false, bool isRetryable = false) => Say(attempt.Connection, hasFailed
        ? new ResultInput(attempt.Token, AttemptOutcomeKind.Failed, default, new TaskFailure("NO", "", isRetryable))
        : new ResultInput(attempt.Token, AttemptOutcomeKind.Succeeded, "1"u8.ToArray(), TaskFailure.None));

    public void Pass(int ms)
    {
        var end = _ticks + (ms * Now.TicksPerMs);
        for (Drain(); _timers.TryPeek(out _, out var due) && due <= end; Drain())
        {
            _ticks = Math.Max(_ticks, due);
            _kernel.OnTimer(Now, _timers.Dequeue());
        }

        _ticks = end;
    }

    private void Drain()
    {
        while (_kernel.TryTake(out var output))
        {
            switch (output)
            {
                case Persist: _kernel.OnPersisted(Now, _kernel.Appended); break;
                case SetTimer timer: _timers.Enqueue(timer.Timer, timer.DueTicks); break;
                case PingWorker { Connection: var to }: _kernel.OnWorker(Now, to, new WorkerHeartbeat(Stalled.Contains(to))); break;
                case AssignToWorker assignment: Assigned.Enqueue(assignment); break;
                case CancelAtWorker cancel: Cancelled.Add(cancel); break;
                case Answer answer: _reply = answer.Reply; break;
            }
        }
    }
}
