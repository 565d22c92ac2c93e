using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Workflows.Journals;
using Swim.Client.Workflows.Replay;
using Swim.Client.Workflows.Serving;
using Swim.Node.Documents;
using Swim.Testing.Replay;
using Kind = Swim.V1.DecisionCommand.Types.Kind;

namespace Swim.Testing;

/// <summary>
/// Checks whether your workflow methods can continue existing runs, so that you can find breaking changes before you deploy.
/// </summary>
/// <remarks>A check runs no handlers, and changes nothing in the cluster. See docs/guide/changing-workflows.md.</remarks>
/// <example>
/// <code>
/// var replay = new SwimReplay(s => s.AddWorkflows&lt;Checkout&gt;());
/// Assert.Empty(await replay.CheckOpenRunsAsync(swim));
/// </code>
/// </example>
public sealed class SwimReplay
{
    internal const string NotChecked = "NOT_CHECKED";

    private const int ProblemsPerRunMax = 20;

    // This limit fits the longest journal, even if each of its characters is escaped.
    private const long FileBytesMax = 1_000 << 20;

    private readonly ServiceCollection _services = [];

    /// <summary>Initializes a new instance of the <see cref="SwimReplay"/> class.</summary>
    /// <param name="configure">A callback that registers the workflows to check, and sets the application's JSON options.</param>
    public SwimReplay(Action<SwimBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        configure(new SwimBuilder(_services.AddLogging().AddMetrics()));
    }

    /// <summary>
    /// Gets the minimum number of open runs that <see cref="CheckOpenRunsAsync"/> must find. The default is 1, so that a check of an empty
    /// cluster or a misspelled namespace doesn't pass.
    /// </summary>
    public int MinRuns { get; init; } = 1;

    /// <summary>
    /// Gets the names of workflows and tasks to skip because another application handles them, such as <c>checkout</c> or
    /// <c>bank:refund</c>. The list is empty by default.
    /// </summary>
    /// <remarks>You can also add a signal's name, to accept unreceived payloads of that signal that are too large to check.</remarks>
    public IReadOnlyCollection<string> Ignored { get; init; } = [];

    /// <summary>
    /// Gets a value indicating whether the check accepts delays whose durations differ from the stored ones. The default is
    /// <see langword="false"/>.
    /// </summary>
    public bool AcceptChangedDelays { get; init; }

    /// <summary>Gets the members of stored values that your code no longer needs to read. The list is empty by default.</summary>
    /// <remarks>
    /// Write each name as it appears in the problem's message, such as <c>Quote.total</c>. A member that seems to have been renamed is
    /// always reported, because it would block the run.
    /// </remarks>
    public IReadOnlyCollection<string> AcceptUnreadMembers { get; init; } = [];

    /// <summary>
    /// Gets a value indicating whether <see cref="CheckOpenRunsAsync"/> reads only each run's journal, which is the record of its steps and
    /// their results. The default is <see langword="false"/>.
    /// </summary>
    /// <remarks>
    /// Only the benchmark of replays sets this. It skips compensations, and values that the workflow method hasn't received yet.
    /// </remarks>
    internal bool JournalsOnly { get; init; }

    /// <summary>
    /// Gets the <see cref="SwimTestOptions.LongRunSteps"/> of the test cluster that recorded the runs. The default is 2,000, which is
    /// correct for runs from a real cluster.
    /// </summary>
    /// <exception cref="ArgumentOutOfRangeException">The value isn't from 1 to 2,000.</exception>
    public int LongRunSteps
    {
        get;
        init
        {
            new SwimTestOptions { LongRunSteps = value }.Validate();
            field = value;
        }
    } = RunLimits.StepsOfLongRun;

    /// <summary>Replays all unfinished runs in a namespace, including child workflows.</summary>
    /// <param name="client">A client for the cluster that stores the runs.</param>
    /// <param name="namespace">The namespace to check.</param>
    /// <param name="cancel">A token that cancels the check.</param>
    /// <returns>A task whose result lists the problems. The list is empty if your code can continue every run.</returns>
    /// <exception cref="SwimException">The cluster rejected a request, or no server responded.</exception>
    /// <exception cref="InvalidOperationException">A workflow or handler is invalid. The message lists all errors.</exception>
    public async Task<IReadOnlyList<ReplayProblem>> CheckOpenRunsAsync(
        SwimClient client, string @namespace = "default", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(@namespace);
        var open = new OpenJournalReader(client, @namespace, IsIgnored, JournalsOnly);
        var (runs, problems) = await CheckAsync(open.ReadAsync(cancel), replaysFinished: false).ConfigureAwait(false);
        if (open.IsIncomplete)
        {
            problems.Add(
                new(null, NotChecked, "A part of the cluster could not be asked for its runs. Check again when its nodes are up."));
        }
        else if (runs < MinRuns)
        {
            var found = $"Open runs of workflow methods in the namespace '{@namespace}': {runs}, but MinRuns is {MinRuns}.";
            problems.Add(new(null, NotChecked, $"{found} Check the cluster and the namespace, or lower MinRuns."));
        }

        return problems;
    }

    /// <summary>Replays a run that was exported with <c>swim journal</c>.</summary>
    /// <param name="path">The path of the journal file.</param>
    /// <param name="cancel">A token that cancels the check.</param>
    /// <returns>A task whose result lists the problems. The list is empty if your code matches the recorded run.</returns>
    /// <exception cref="IOException">The file can't be read.</exception>
    /// <exception cref="InvalidDataException">The file isn't a journal, or uses a newer format.</exception>
    /// <exception cref="InvalidOperationException">A workflow or handler is invalid. The message lists all errors.</exception>
    /// <example>
    /// <code>
    /// var replay = new SwimReplay(s => s.AddWorkflows&lt;Checkout&gt;());
    /// Assert.Empty(await replay.CheckFileAsync("journals/checkout.json"));
    /// </code>
    /// </example>
    public async Task<IReadOnlyList<ReplayProblem>> CheckFileAsync(string path, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (new FileInfo(path).Length > FileBytesMax) throw new InvalidDataException($"{path} is larger than any journal.");
        var bytes = await File.ReadAllBytesAsync(path, cancel).ConfigureAwait(false);
        var text = TextDecoding.Decode(bytes, bytes.Length, out var error) ?? throw new InvalidDataException($"{path} {error}.");
        var journal = JournalText.Read(text, path);
        if (journal.Decisions.Count == 0 && string.IsNullOrEmpty(journal.Pending?.ArgumentsJson))
            return [new(journal.Run, NotChecked, $"{path} has nothing to replay. Write it again once the run has begun.")];
        return (await CheckAsync(AsyncEnumerable.Repeat(journal, 1), replaysFinished: true).ConfigureAwait(false)).Problems;
    }

    private static BlockReason UnknownMethod(V1.JournalRun run) => new(
        "UNKNOWN_METHOD",
        $"No workflow method has the name '{NameOf(run.Tool)}'. Add its class with AddWorkflows, or keep its former name in Aliases. "
        + "If another application serves it, put the name into Ignored.");

    private static string NameOf(string tool) => tool.Split(':')[^1];

    private bool IsIgnored(string tool) => Ignored.Contains(tool) || Ignored.Contains(NameOf(tool));

    private async Task<(int Runs, List<ReplayProblem> Problems)> CheckAsync(IAsyncEnumerable<V1.JournalFile> journals, bool replaysFinished)
    {
        var provider = _services.BuildServiceProvider();
        await using var providerScope = provider.ConfigureAwait(false);
        var handlers = provider.GetRequiredService<HandlerTable>();
        // A run may be replayed several times to find its path. Only the last replay matches the run, so only its trace is kept.
        var trace = new ReplayTrace();
        handlers.InspectOnly(_services, () => trace = new ReplayTrace());
        await handlers.CheckAsync().ConfigureAwait(false);

        var runner = provider.GetRequiredService<WorkflowRunner>();
        runner.StepsOfLongRun = LongRunSteps;
        var known = new KnownHandlers(handlers, provider.GetServices<HandlerClass>());
        var values = new ValueCheck(handlers.Json, AcceptUnreadMembers);
        var problems = new List<ReplayProblem>();
        var runs = 0;
        await foreach (var journal in journals.ConfigureAwait(false))
        {
            // A run stays unfinished after its method has returned, while its steps stop and its compensations run.
            var hasFinished = journal.Decisions is [.., { Commands: [.., { Kind: Kind.Return or Kind.Fail or Kind.Cancelled }] }];
            var needsMethod = replaysFinished || !hasFinished;
            if (needsMethod) runs++;
            trace = new ReplayTrace();
            var method = handlers.Find(journal.Run.Tool);
            var blockage = method is { Declared.IsWorkflow: true }
                ? await runner.CheckAsync(journal, AcceptChangedDelays).ConfigureAwait(false)
                : UnknownMethod(journal.Run);
            if (blockage is not null && needsMethod)
            {
                problems.Add(new(journal.Run, blockage.Code, blockage.Message));
                continue;
            }

            var stored = new StoredDataCheck(journal, trace, known, values);
            var found = (needsMethod ? stored.CheckReceived(method!) : []).Concat(hasFinished ? [] : stored.CheckOpen(method!, Ignored))
                .Concat(stored.CheckTasks(isReplayed: blockage is null, Ignored));
            problems.AddRange(found.DistinctBy(static problem => problem.Subject).Take(ProblemsPerRunMax)
                .Select(problem => new ReplayProblem(journal.Run, problem.Code, problem.Message)));
        }

        return (runs, problems);
    }
}
