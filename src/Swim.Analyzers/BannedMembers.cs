using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Swim.Analyzers;

/// <summary>
/// The table of library members that a workflow method must not use. Swim replays these methods from a journal, so their code must be
/// deterministic, do no I/O, and stay on the workflow's scheduler.
/// </summary>
internal static class BannedMembers
{
    public const string Task = "System.Threading.Tasks.Task";
    public const string TokenSource = "System.Threading.CancellationTokenSource";
    public const string Semaphore = "System.Threading.SemaphoreSlim";

    private const string UseNow = "Use wf.Now";
    private const string Subtract = "Subtract two values of wf.Now";
    private const string Seed = "Use new Random(wf.NewGuid().GetHashCode()), or get the value from a step";
    private const string Delay = "Await wf.DelayAsync";
    private const string Race = "Give the step a timeout, or race it against wf.DelayAsync in Task.WhenAny";
    private const string CallDirectly = "Call the code directly, or run it in handlers with wf.CallAsync and Task.WhenAll";
    private const string WaitPlainly =
        "Await WaitAsync() without arguments. For a timeout, do that in your own async method, and race its task against wf.DelayAsync";

    private const string Await = "Use await";
    private const string Remove = "Remove it";
    private const string UseHandler = "Move it into a handler, and run that with wf.CallAsync";

    private static readonly ILookup<string, Ban> BansByType = new Ban[]
    {
        new(Rules.Clock, "System.DateTime", "Now UtcNow Today", "Use wf.Now.UtcDateTime"),
        new(Rules.Clock, "System.DateTimeOffset", "Now UtcNow", UseNow),
        new(Rules.Clock, "System.TimeProvider", "GetUtcNow GetLocalNow GetTimestamp", UseNow, IsOnStaticObject),
        new(Rules.Clock, "System.Environment", "TickCount TickCount64", Subtract),
        new(Rules.Clock, "System.Diagnostics.Stopwatch", "Start StartNew Restart GetTimestamp", Subtract),

        new(Rules.NewId, "System.Guid", "NewGuid CreateVersion7", "Use wf.NewGuid()"),
        new(Rules.NewId, "System.IO.Path", "GetRandomFileName", "Use wf.NewGuid()"),

        new(Rules.Random, "System.Random", ".ctor", Seed, static use => use.Arguments().IsEmpty && use.Type.FullName() == "System.Random"),
        new(Rules.Random, "System.Random", "Shared", Seed),
        new(Rules.Random, "System.Random", "Next* GetItems Shuffle", Seed,
            static use => use.Receiver().Member() is IFieldSymbol { IsStatic: true }),
        new(Rules.Random, "System.Linq.Enumerable", "Shuffle", Seed),
        new(Rules.Random, "System.Security.Cryptography.RandomNumberGenerator", "Get* Fill Shuffle", UseHandler),

        new(Rules.Timer, Task, "Delay", Delay),
        new(Rules.Timer, "System.Threading.Thread", "Sleep", Delay),
        new(Rules.Timer, "System.Threading.Timer", ".ctor", Delay),
        new(Rules.Timer, "System.Threading.PeriodicTimer", ".ctor", Delay),
        new(Rules.Timer, "System.Timers.Timer", ".ctor", Delay),
        new(Rules.Timer, Task, "WaitAsync", Race, static use => use.Argument(0)?.Type?.Name == nameof(TimeSpan)),
        new(Rules.Timer, TokenSource, "CancelAfter", Race),
        new(Rules.Timer, TokenSource, ".ctor", Race, static use => !use.Arguments().IsEmpty && use.Type.FullName() == TokenSource),

        new(Rules.OtherThread, Task, "Run", CallDirectly),
        new(Rules.OtherThread, Task, "WhenEach", "Use Task.WhenAny in a loop"),
        new(Rules.OtherThread, "System.Threading.Tasks.Parallel", "*", "Use wf.ForEachAsync or wf.MapAsync"),
        new(Rules.OtherThread, "System.Linq.ParallelEnumerable", "AsParallel", Remove),
        new(Rules.OtherThread, "System.Threading.Thread", "Start UnsafeStart", CallDirectly),
        new(Rules.OtherThread, "System.Threading.ThreadPool", "*QueueUserWorkItem", CallDirectly),
        new(Rules.OtherThread, "System.Threading.Tasks.TaskScheduler", "Default", "Use TaskScheduler.Current", SchedulesTask),
        new(Rules.OtherThread, TokenSource, "CancelAsync", "Call Cancel()"),
        new(Rules.OtherThread, Semaphore, "WaitAsync", WaitPlainly, static use => MayWait(use) && HasTimeoutOrToken(use)),

        new(Rules.PoolCompletion, "System.Threading.Channels.ChannelReader", "ReadAllAsync", "Loop over WaitToReadAsync and TryRead"),
        new(Rules.PoolCompletion, "System.Threading.Tasks.ValueTask", "AsTask", PoolCompletions.WrapRemedy, IsFromChannel),
        new(Rules.PoolCompletion, "System.Threading.Tasks.Dataflow.DataflowBlock", "*Async Post", "Use a channel, or wf.ForEachAsync"),
        new(Rules.PoolCompletion, "System.Threading.Tasks.ConcurrentExclusiveSchedulerPair", ".ctor", CallDirectly),
        new(Rules.PoolCompletion, "System.Threading.ThreadPool", "*RegisterWaitForSingleObject", UseHandler),
        new(Rules.PoolCompletion, "System.ComponentModel.BackgroundWorker", "RunWorkerAsync", CallDirectly),
        new(Rules.PoolCompletion, "System.TimeProvider", "CreateTimer", Delay, IsOnStaticObject),

        new(Rules.ConfigureAwait, Task, "ConfigureAwait", Remove, PassesFalse),
        new(Rules.ConfigureAwait, Task, "ConfigureAwait", "Add ConfigureAwaitOptions.ContinueOnCapturedContext", LacksCapturedContext),
        new(Rules.ConfigureAwait, "System.Threading.Tasks.ValueTask", "ConfigureAwait", Remove, PassesFalse),
        new(Rules.ConfigureAwait, "System.Threading.Tasks.TaskAsyncEnumerableExtensions", "ConfigureAwait", Remove, PassesFalse),
        new(Rules.ConfigureAwait, "System.Runtime.CompilerServices.ConfiguredCancelableAsyncEnumerable", "ConfigureAwait", Remove,
            PassesFalse),

        new(Rules.Blocking, Task, "Wait", Await, MayWait),
        new(Rules.Blocking, Task, "WaitAll WaitAny", "Await Task.WhenAll or Task.WhenAny"),
        new(Rules.Blocking, Task, "Result", Await, static use => IsNewStep(use.Receiver())),
        new(Rules.Blocking, "System.Runtime.CompilerServices.TaskAwaiter", "GetResult", Await,
            static use => IsNewStep(use.Receiver().Receiver())),
        new(Rules.Blocking, Semaphore, "Wait", "Await WaitAsync() without arguments", MayWait),

        InputOutput("System.Console", "Read*"),
        InputOutput("System.Environment", "GetEnvironmentVariable* MachineName ProcessId"),
        InputOutput("System.Diagnostics.Process", "Start"),
        InputOutput("System.IO.File", "*"),
        InputOutput("System.IO.Directory", "Create* Delete Enumerate* Exists GetDirectories GetFile* Move"),
        InputOutput(
            "System.IO.FileSystemInfo", "AppendText CopyTo Create* Delete Enumerate* Exists GetDirectories GetFile* Length MoveTo Open*"),
        InputOutput("System.IO.Path", "Exists GetTempFileName"),
        InputOutput("System.IO.FileStream", ".ctor"),
        InputOutput("System.IO.StreamReader", ".ctor", TakesPath),
        InputOutput("System.IO.StreamWriter", ".ctor", TakesPath),
        InputOutput("System.Net.Dns", "*"),
        InputOutput("System.Net.Http.HttpMessageInvoker", "Send *Async"),
        InputOutput("System.Net.Http.Json.HttpClientJsonExtensions", "*"),
        InputOutput("System.Net.Mail.SmtpClient", "Send*"),
        InputOutput("System.Net.Sockets.Socket", ".ctor"),
        InputOutput("System.Net.Sockets.TcpClient", ".ctor"),
        InputOutput("System.Net.Sockets.UdpClient", ".ctor"),
        InputOutput("System.Data.Common.DbConnection", "Open*"),
        InputOutput("System.Data.Common.DbCommand", "Execute*"),
        InputOutput("Microsoft.EntityFrameworkCore.DbContext", "SaveChanges*"),
        InputOutput("Microsoft.EntityFrameworkCore.EntityFrameworkQueryableExtensions", "*Async"),
        InputOutput("Swim.Client.SwimClient", "*Async"),
        InputOutput("Swim.Client.WorkflowHandle", "*Async"),
        InputOutput("Swim.Client.Flows.FlowRuns", "*Async"),
        InputOutput("Swim.Client.Workflows.SwimEntity", "*Async"),
        InputOutput("Swim.Client.Workflows.EntityCalls", "*Async"),
        InputOutput("Swim.Client.Jobs.JobCalls", "*Async"),
        InputOutput("Swim.Client.Jobs.RunTimeSchedules", "*Async"),
    }.ToLookup(static ban => ban.Type);

    public static Ban? Find(ISymbol member, IOperation use) =>
        member.ContainingType.SelfAndBases().SelectMany(static type => BansByType[type.FullName()])
            .FirstOrDefault(ban => ban.AppliesTo(member, use));

    public static bool PassesFalse(IOperation use) => use.Arguments().Any(static argument => argument.Value.ConstantValue.Value is false);

    private static Ban InputOutput(string type, string members, Func<IOperation, bool>? when = null) =>
        new(Rules.InputOutput, type, members, UseHandler, when);

    // Only a static TimeProvider is banned, because an instance that the run created may get its time from the workflow context.
    private static bool IsOnStaticObject(IOperation use) => use.Receiver() is IMemberReferenceOperation { Member.IsStatic: true };

    private static bool IsFromChannel(IOperation use) => use.Receiver().Member()?.ContainingType.Name is "ChannelReader" or "ChannelWriter";

    private static bool SchedulesTask(IOperation use) => use.Parent is IArgumentOperation { Parameter.Name: "scheduler" };

    private static bool TakesPath(IOperation use) => use.Arguments().Any(static argument => argument.Parameter?.Name == "path");

    private static bool LacksCapturedContext(IOperation use)
    {
        const int continueOnCapturedContext = 1;
        return use.Argument(0)?.ConstantValue.Value is int options && (options & continueOnCapturedContext) == 0;
    }

    public static bool MayWait(IOperation use) =>
        use.Argument(0)?.ConstantValue.Value is not 0 && use.Argument(0).Member()?.ShortName() != "TimeSpan.Zero";

    private static bool HasTimeoutOrToken(IOperation use) => use.Arguments().Any(static argument =>
        argument.Value is not (IDefaultValueOperation or IConversionOperation { Operand: IDefaultValueOperation })
        && argument.Value.ConstantValue.Value is not Timeout.Infinite
        && argument.Value.Member()?.ShortName() is not ("CancellationToken.None" or "Timeout.InfiniteTimeSpan"));

    // Only the task of a step that was just started is certain to block. Any other task may have completed, and its result is then safe to
    // read.
    private static bool IsNewStep(IOperation? task) =>
        task is IInvocationOperation call && call.TargetMethod.ContainingType.FullName() == WorkflowScope.ContextType;
}
