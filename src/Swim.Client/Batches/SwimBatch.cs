using System.Linq.Expressions;
using Swim.Client.Batches;
using Swim.Client.Flows;
using Swim.Client.Jobs;
using Swim.V1;
using Task = System.Threading.Tasks.Task;

namespace Swim.Client;

/// <summary>Collects jobs and workflows, and submits up to 1,000 of them per request.</summary>
/// <remarks>
/// A batch is not a transaction: some entries can be stored while others are rejected. Create a batch with
/// <see cref="SwimClient.NewBatch"/>. This class is not thread-safe. See docs/guide/continuations.md.
/// </remarks>
/// <example>
/// <code>
/// var batch = swim.NewBatch();
/// batch.Enqueue&lt;Mailer&gt;(m => m.SendWelcomeAsync(7));
/// batch.Enqueue&lt;Mailer&gt;(m => m.SendWelcomeAsync(8));
/// await batch.SubmitAsync();
/// </code>
/// </example>
public sealed class SwimBatch
{
    private readonly SwimClient _client;
    private readonly IServiceProvider? _scope;
    private readonly List<Submission> _entries = [];

    // Results by entry index. A node doesn't remember that a key rule skipped an entry, and would run it if it were sent again later.
    private readonly Dictionary<int, BatchResult> _skipped = [];

    internal SwimBatch(SwimClient client, IServiceProvider? scope = null) => (_client, _scope) = (client, scope);

    /// <summary>Gets the number of entries in the batch.</summary>
    public int Count => _entries.Count;

    /// <summary>Adds a job to the batch.</summary>
    /// <remarks>The arguments are evaluated immediately, but nothing is stored until you call <see cref="SubmitAsync"/>.</remarks>
    /// <typeparam name="TTasks">The class or interface that declares the handler.</typeparam>
    /// <param name="call">A lambda that calls the handler with the job's arguments.</param>
    /// <param name="options">The job options, or <see langword="null"/> to use the defaults.</param>
    /// <exception cref="ArgumentException">
    /// The lambda isn't a single call to a handler, an argument can't be serialized, or an option is invalid.
    /// </exception>
    public void Enqueue<TTasks>(Expression<Action<TTasks>> call, JobOptions? options = null) => AddJob(call, options);

    /// <inheritdoc cref="Enqueue{TTasks}(Expression{Action{TTasks}}, JobOptions?)"/>
    public void Enqueue<TTasks>(Expression<Func<TTasks, Task>> call, JobOptions? options = null) => AddJob(call, options);

    /// <inheritdoc cref="Enqueue{TTasks}(Expression{Action{TTasks}}, JobOptions?)"/>
    public void Enqueue<TTasks>(Expression<Func<TTasks, ValueTask>> call, JobOptions? options = null) => AddJob(call, options);

    /// <summary>Adds a run of a typed flow to the batch.</summary>
    /// <typeparam name="TIn">The type of the flow's input.</typeparam>
    /// <typeparam name="TOut">The type of the flow's output.</typeparam>
    /// <param name="flow">The flow to run.</param>
    /// <param name="input">The input to pass to the flow.</param>
    /// <param name="options">The options for the run, or <see langword="null"/> to use the defaults.</param>
    public void Enqueue<TIn, TOut>(Flow<TIn, TOut> flow, TIn input, FlowOptions? options = null)
    {
        options ??= FlowOptions.Default;
        // The document must name the members as the input does. Any other change of its options would only change its ID.
        var naming = _client.Json.ForHandlers.Options.PropertyNamingPolicy;
        if (naming != options.Json.PropertyNamingPolicy && naming == _client.Json.Configured?.PropertyNamingPolicy)
            options = options.For(_client.Json);
        var run = FlowRuns.Write(flow, input, options, _client.Json.ForHandlers, _client.Handlers, _client.Json.With(options.Json));
        Add(_client.Environment.Hooks.Apply(run, _client.Handlers, _scope));
    }

    /// <summary>Adds a YAML or JSON workflow to the batch.</summary>
    /// <param name="request">The workflow document, its input and its options. <c>WaitMs</c> is ignored.</param>
    /// <exception cref="ArgumentException">
    /// The request's <c>IfKeyExists</c> rule requires an <c>IdempotencyKey</c>, but none is set.
    /// </exception>
    public void Enqueue(SubmitWorkflowRequest request) => Add(new Submission(request));

    /// <summary>Submits all entries in the batch.</summary>
    /// <remarks>
    /// Each entry keeps its idempotency key, so after an exception you can call this method again to store only the missing entries.
    /// </remarks>
    /// <param name="cancel">A token to cancel the call.</param>
    /// <returns>One result per entry, in the order in which the entries were added.</returns>
    /// <exception cref="SwimBatchException">At least one entry isn't confirmed as stored. The other entries are stored.</exception>
    public async Task<IReadOnlyList<BatchResult>> SubmitAsync(CancellationToken cancel = default)
    {
        var results = await TrySubmitAsync(cancel).ConfigureAwait(false);
        return SwimBatchException.For(results) is { } failure ? throw failure : results;
    }

    /// <summary>Submits all entries, and reports those that fail only in the results.</summary>
    internal async Task<IReadOnlyList<BatchResult>> TrySubmitAsync(CancellationToken cancel)
    {
        if (_client.Transactions.IsActive) return _client.Transactions.Save(_entries).ConvertAll(static row => new BatchResult(row));
        var results = new BatchResult[_entries.Count];
        foreach (var (index, result) in _skipped) results[index] = result;
        var unsent = Enumerable.Range(0, results.Length).Where(index => results[index] is null).ToList();
        var sent = await new BatchSender(_client, cancel).SendAsync(unsent.ConvertAll(index => _entries[index])).ConfigureAwait(false);
        foreach (var (index, result) in unsent.Zip(sent))
        {
            results[index] = result;
            if (result.Workflow is { IsExisting: true } && _entries[index].Message.HasKeyRule) _skipped[index] = result;
        }

        return results;
    }

    internal void Add(Submission submission)
    {
        var entry = submission.Finalized(_client.Environment);
        entry.Message.WaitMs = 0;
        _entries.Add(entry);
    }

    private void AddJob(LambdaExpression call, JobOptions? options) => Add(JobCalls.CreateSubmission(_client, call, options, _scope));
}
