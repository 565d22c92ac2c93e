using System.Linq.Expressions;
using Swim.Client.Batches;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>
/// Jobs and workflows to be stored together, 1,000 with each call. Each has its own key and its own result: a batch is no transaction.
/// Made by <see cref="SwimClient.NewBatch"/>; for one thread. Manual: docs/guide/jobs.md.
/// </summary>
public sealed class SwimBatch
{
    private readonly SwimClient _client;
    private readonly List<Submission> _entries = [];

    internal SwimBatch(SwimClient client) => _client = client;

    /// <summary>How many entries it has.</summary>
    public int Count => _entries.Count;

    /// <summary>Adds a job, as <see cref="JobCalls"/> would store it.</summary>
    /// <exception cref="ArgumentException">The lambda names no handler, an argument has no JSON, or an option is out of range.</exception>
    public void Enqueue<TTasks>(Expression<Action<TTasks>> call, JobOptions? options = null) => AddJob(call, options);

    /// <inheritdoc cref="Enqueue{TTasks}(Expression{Action{TTasks}}, JobOptions?)"/>
    public void Enqueue<TTasks>(Expression<Func<TTasks, Task>> call, JobOptions? options = null) => AddJob(call, options);

    /// <inheritdoc cref="Enqueue{TTasks}(Expression{Action{TTasks}}, JobOptions?)"/>
    public void Enqueue<TTasks>(Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null) => AddJob(call, options);

    /// <summary>Adds a run of a flow.</summary>
    public void Enqueue<TIn, TOut>(Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null)
    {
        options ??= FlowOptions.Default;
        // The document must name the members as the input does. Any other change of its options would only change its ID.
        var naming = _client.Json.ForHandlers.Options.PropertyNamingPolicy;
        if (naming != options.Json.PropertyNamingPolicy && naming == _client.Json.Chosen?.PropertyNamingPolicy)
            options = options.For(_client.Json);
        var run = FlowRuns.Write(flow, input, options, _client.Json.ForHandlers, _client.Handlers, _client.Json.With(options.Json));
        Add(_client.Surroundings.Hooks.Apply(run, _client.Handlers));
    }

    /// <summary>Adds a document, as <see cref="SwimClient.SubmitAsync"/> would store it, but without waiting for its end.</summary>
    public void Enqueue(SubmitWorkflowRequest request) => Add(new Submission(request));

    /// <summary>
    /// Stores all entries, and gives one result for each, in their order. A refusal is a result, and is not thrown. Entries keep their
    /// keys, so calling this again stores only those that are still missing.
    /// </summary>
    public async Task<IReadOnlyList<BatchResult>> SubmitAsync(CancellationToken cancel = default)
    {
        if (_entries.Count > 0) _client.EnqueueWarnings.CheckTransaction(_entries[0].Name ?? "a document");
        return await new BatchSender(_client, cancel).SendAsync([.. _entries]).ConfigureAwait(false);
    }

    internal void Add(Submission submission)
    {
        var entry = submission.Sealed(_client.Surroundings);
        entry.Request.WaitMs = 0;
        _entries.Add(entry);
    }

    private void AddJob(LambdaExpression call, JobOptions? options) => Add(JobCalls.Write(_client, call, options));
}
