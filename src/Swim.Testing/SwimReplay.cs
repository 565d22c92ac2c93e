using Microsoft.Extensions.DependencyInjection;
using Swim.Client;
using Swim.Client.Handlers;
using Swim.Client.Workflows.Journals;
using Swim.Client.Workflows.Serving;
using Swim.Core.Workflows.Documents;
using Swim.Testing.Replay;

namespace Swim.Testing;

/// <summary>
/// Checks whether workflow methods can continue stored runs. It runs no handler, and changes nothing in a cluster.
/// Manual: docs/guide/changing-workflows.md.
/// </summary>
public sealed class SwimReplay
{
    private const string NotChecked = "NOT_CHECKED";

    // The longest journal fits, even if each of its characters is escaped.
    private const long FileBytesMax = 1_000 << 20;

    private readonly ServiceCollection _services = [];

    /// <summary>Takes the code to check: <paramref name="configure"/> adds the workflows, and the application's JSON options.</summary>
    public SwimReplay(Action<SwimBuilder> configure)
    {
        ArgumentNullException.ThrowIfNull(configure);
        configure(new SwimBuilder(_services.AddLogging().AddMetrics()));
    }

    /// <summary>Gets how many open runs a check must find. The default is 1, so that a wrong cluster or namespace does not pass.</summary>
    public int MinRuns { get; init; } = 1;

    /// <summary>Gets the names of methods whose open runs are left out, such as <c>checkout</c> of another application.</summary>
    public IReadOnlyCollection<string> Ignored { get; init; } = [];

    /// <summary>Gets a value indicating whether delays may have other durations than they had in a run.</summary>
    public bool AcceptChangedDelays { get; init; }

    /// <summary>Replays all open runs and child workflows of a namespace. Returns no problem if the code can continue them.</summary>
    /// <exception cref="SwimException">The cluster has refused a read, or no server answered.</exception>
    /// <exception cref="InvalidOperationException">A workflow or handler is wrong; the message names all faults.</exception>
    public async Task<IReadOnlyList<ReplayProblem>> CheckOpenRunsAsync(
        SwimClient client, string @namespace = "default", CancellationToken cancel = default)
    {
        ArgumentNullException.ThrowIfNull(client);
        ArgumentNullException.ThrowIfNull(@namespace);
        var open = new OpenJournals(client, @namespace);
        var (runs, problems) = await CheckAsync(open.ReadAsync(cancel).Where(one => !IsIgnored(one.Run.Tool))).ConfigureAwait(false);
        if (open.IsIncomplete)
        {
            problems.Add(new(null, NotChecked, "A part of the cluster could not be asked for its runs. Check again when its nodes are up."));
        }
        else if (runs < MinRuns)
        {
            var found = $"Open runs of workflow methods in the namespace '{@namespace}': {runs}, but MinRuns is {MinRuns}.";
            problems.Add(new(null, NotChecked, $"{found} Check the cluster and the namespace, or lower MinRuns."));
        }

        return problems;
    }

    /// <summary>Replays a file from <c>swim journal</c>. Returns no problem if the code does what the run has done.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    /// <exception cref="InvalidDataException">It is no journal, or has a later format.</exception>
    /// <exception cref="InvalidOperationException">A workflow or handler is wrong; the message names all faults.</exception>
    public async Task<IReadOnlyList<ReplayProblem>> CheckFileAsync(string path, CancellationToken cancel = default)
    {
        ArgumentException.ThrowIfNullOrEmpty(path);
        if (new FileInfo(path).Length > FileBytesMax) throw new InvalidDataException($"{path} is larger than any journal.");
        var bytes = await File.ReadAllBytesAsync(path, cancel).ConfigureAwait(false);
        var text = TextDecoding.Decode(bytes, out var fault) ?? throw new InvalidDataException($"{path} {fault}.");
        var journal = JournalText.Read(text, path);
        if (journal.Decisions.Count == 0)
            return [new(journal.Run, NotChecked, $"{path} has nothing to replay. Write it again once the run has begun.")];
        return (await CheckAsync(AsyncEnumerable.Repeat(journal, 1)).ConfigureAwait(false)).Problems;
    }

    private static ReplayProblem Unknown(V1.JournalRun run) => new(
        run,
        "UNKNOWN_METHOD",
        $"No workflow method has the name '{NameOf(run.Tool)}'. Add its class with AddWorkflows, or keep its former name in Aliases. "
        + "If another application serves it, put the name into Ignored.");

    private static string NameOf(string tool) => tool.Split(':')[^1];

    private bool IsIgnored(string tool) => Ignored.Contains(tool) || Ignored.Contains(NameOf(tool));

    private async Task<(int Runs, List<ReplayProblem> Problems)> CheckAsync(IAsyncEnumerable<V1.JournalFile> journals)
    {
        var program = _services.BuildServiceProvider();
        await using var closing = program.ConfigureAwait(false);
        var handlers = program.GetRequiredService<HandlerTable>();
        await handlers.CheckAsync().ConfigureAwait(false);

        var runner = program.GetRequiredService<WorkflowRunner>();
        var problems = new List<ReplayProblem>();
        var runs = 0;
        await foreach (var journal in journals.ConfigureAwait(false))
        {
            runs++;
            if (handlers.Find(journal.Run.Tool) is not { Declared.IsWorkflow: true }) problems.Add(Unknown(journal.Run));
            else if (await runner.CheckAsync(journal, AcceptChangedDelays).ConfigureAwait(false) is { } why)
                problems.Add(new(journal.Run, why.Code, why.Message));
        }

        return (runs, problems);
    }
}
