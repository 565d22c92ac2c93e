using System.Collections.Concurrent;
using System.Linq.Expressions;
using System.Runtime.CompilerServices;
using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Enqueueing;
using Swim.Client.Flows;
using Swim.Client.Flows.Compiling;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Jobs;
using Swim.Client.Keys;
using Swim.Client.Values;
using Swim.EntityFrameworkCore.Ownership;
using Swim.EntityFrameworkCore.Relaying;

namespace Swim.EntityFrameworkCore.Writing;

/// <summary>
/// Converts <c>Enqueue</c> and <c>Cancel</c> calls to outbox rows, and adds them to a database context. Each row contains a complete
/// request with an idempotency key, so a relay can safely submit it any number of times.
/// </summary>
internal sealed record OutboxWriter
{
    // The writer for a context in a process that has no Swim application.
    private static readonly OutboxWriter Standalone = new(null, null);

    // The writers for applications that haven't called AddOutbox. Each is keyed by a singleton service of its application.
    private static readonly ConditionalWeakTable<IOptions<SwimClientOptions>, OutboxWriter> WritersWithoutRelay = [];

    private readonly ConcurrentDictionary<(Type Context, string Column), bool> _narrowColumns = new();
    private readonly RelayDirectory? _relays;
    private readonly ILogger _log;
    private readonly ClientJson _json;
    private readonly List<OutboxSetup> _setups;

    public OutboxWriter(IServiceProvider? services, RelayDirectory? relays)
    {
        var loggers = services?.GetService<ILoggerFactory>() ?? NullLoggerFactory.Instance;
        var jsonOptions = services is null ? null : ClientJsonOptionsReader.Read(services);
        _log = loggers.CreateLogger("Swim.Outbox");
        Environment = services is null ? ClientEnvironment.None : ClientEnvironment.Of(services);
        _json = Environment.CreateJson(jsonOptions, loggers.CreateLogger<SwimClient>());
        _relays = relays;
        _setups = [.. services?.GetServices<OutboxSetup>() ?? []];
        MustRelay = services?.GetService<IServiceProviderIsService>()?.IsService(typeof(SwimClient)) == true;
    }

    /// <summary>Returns the tag for a context's rows, or null. Any cluster may take a row that has no tag.</summary>
    public Func<DbContext, RowTag?>? TagFor { get; init; }

    private ClientEnvironment Environment { get; init; }

    // A program without any Swim services can only be writing for another program's relay.
    private bool MustRelay { get; init; }

    private HandlerLookup Handlers => Environment.Handlers ?? HandlerLookup.None;

    public static OutboxWriter Of(DbContext db)
    {
        ArgumentNullException.ThrowIfNull(db);
        if (db.Model.FindEntityType(typeof(SwimOutboxRow)) is null)
        {
            throw new InvalidOperationException(
                $"{db.GetType().Name} has no outbox. Call modelBuilder.AddSwimOutbox() in OnModelCreating, and add a migration.");
        }

        var services = ServicesOf(db) ?? EnqueueScope.Current?.Services;
        if (services?.GetService<OutboxApplication>() is { } application) return application.Writer;
        return services?.GetService<IOptions<SwimClientOptions>>() is { } key
            ? WritersWithoutRelay.GetValue(key, _ => new OutboxWriter(services, null))
            : OutboxApplication.WriterFor(db) ?? Standalone;
    }

    /// <summary>
    /// Returns a copy of this writer for a context that may belong to another test. The copy doesn't tag rows, and doesn't touch this
    /// application's clock and IDs.
    /// </summary>
    public OutboxWriter ForUnrelatedContext() =>
        this with { Environment = Environment with { Nodes = null }, TagFor = null, MustRelay = false };

    public Task<int> AdoptAsync(DbContext db, RowTag from, CancellationToken cancel) =>
        new OutboxTable(db, Environment.Time).AdoptAsync(from, TagFor?.Invoke(db), long.MaxValue, cancel);

    public void AddJob(DbContext db, LambdaExpression lambda, JobOptions options)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        var generated = new GeneratedValues(db) { LiteralZeros = LiteralZerosIn(lambda) };
        var call = JobCall.Read(lambda, new ArgumentGuard(generated).Guard);
        foreach (var value in call.Values) generated.CheckKeyOf(value);
        KeyText.Validate("concurrency key", "a job", options.ConcurrencyKey);
        JobOptionRules.ValidateTime(options, Environment.Time);
        // The delay is converted to an absolute time, so that a late relay doesn't lengthen it.
        if (options is { At: null, After: null, Delay: { } delay } && delay > TimeSpan.Zero && delay <= DocumentSyntax.WaitMax)
            options = options with { At = Environment.Time.GetUtcNow() + delay, Delay = null };
        Add(db, generated, () => JobEncoder.Write(call, Handlers.Find(call.Target), options, _json.ForHandlers));
    }

    public void AddFlow<TIn, TOut>(DbContext db, Flow<TIn, TOut> flow, TIn input, FlowOptions options)
    {
        ArgumentNullException.ThrowIfNull(flow);
        var generated = new GeneratedValues(db);
        generated.CheckKeyOf(input);
        generated.RecordVariable(input);
        options = options.For(_json);
        Add(db, generated, () => FlowRuns.Write(flow, input, options, _json.With(options.Json), Handlers));
    }

    public void AddCancel(DbContext db, string key, string @namespace)
    {
        Submission.ValidateKeyToCancel(key);
        ArgumentNullException.ThrowIfNull(@namespace);
        if (@namespace.Length > 0 && Submission.FindKeyError(@namespace) is not null)
            throw new ArgumentException("A namespace has at most 255 bytes and no control characters.", nameof(@namespace));
        Add(db, new GeneratedValues(db), () => CancelRows.Write(key, @namespace));
        Environment.Hooks.OnCancelled(key);
    }

    /// <summary>Adds a complete request as a row with the given ID.</summary>
    public void AddRow(DbContext db, Guid id, Submission submission) =>
        PendingRows.Of(db, this).Add(CreateRow(db, id, submission), submission.Request, []);

    /// <summary>Wakes the database's relay after a commit, or reports that it has no relay.</summary>
    public void OnCommitted(string database, Type context) => _relays?.OnCommitted(database, context);

    private static IServiceProvider? ServicesOf(DbContext db) => ContextScopes.Find(db) ?? ServicesInOptionsOf(db);

    private static IServiceProvider? ServicesInOptionsOf(DbContext db) =>
        db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>()?.ApplicationServiceProvider;

    private static IEnumerable<string> LiteralZerosIn(LambdaExpression lambda) => Lambdas.Unwrap(lambda.Body) is MethodCallExpression call
        ? call.Method.GetParameters()
            .Where(parameter => Lambdas.Unwrap(call.Arguments[parameter.Position]) is ConstantExpression { Value: 0 or 0L })
            .Select(static parameter => parameter.Name!)
        : [];

    // The list of tenants can change before the commit, so a context with tenants is checked only afterward.
    private void RequireRelay(DbContext db)
    {
        if (!MustRelay) return;
        var name = db.GetType().Name;
        if (_setups.Find(candidate => candidate.Context.IsInstanceOfType(db)) is not { } setup)
            throw new InvalidOperationException($"Nothing relays the outbox of {name}, so its jobs can't run. Call AddOutbox<{name}>().");
        if (setup.Options.ListTenants is not null || _relays?.DatabaseOf(setup) is not { } relayed) return;
        if (DatabaseName.Of(db) is var database && !_relays.Contains(database))
        {
            throw new InvalidOperationException(
                $"This {name} uses {database}, but its relay reads {relayed}, so the job would never run. To relay several databases, "
                + "call UseTenants in the options of AddOutbox.");
        }
    }

    private void Add(DbContext db, GeneratedValues generated, Func<Submission> write)
    {
        RequireRelay(db);
        Submission submission;
        using (var written = WrittenObjectCollector.Collect())
        {
            submission = write();
            foreach (var (value, contract) in written.All) generated.CheckWritten(value, contract);
        }

        generated.CheckPossiblyRead(submission.Request.InputJson);
        var scope = ServicesOf(db);
        if (!CancelRows.IsCancel(submission.Request))
            Environment.Hooks.Apply(submission, Handlers, scope, inheritsScope: scope != ServicesInOptionsOf(db));
        var pending = PendingRows.Of(db, this);
        // These checks scan everything that the context tracks. Running them for each call of a long loop would take quadratic time.
        if (pending.NeedsFullChecks(submission.Name!))
        {
            generated.CheckChanges();
            CopiedIdDetector.Check(db, submission, generated);
        }

        pending.Add(CreateRow(db, Environment.NewGuid(), submission), submission.Request, generated.Untracked);
    }

    private SwimOutboxRow CreateRow(DbContext db, Guid id, Submission submission)
    {
        submission.ValidateKeys();
        var (request, trace) = (submission.Request, TraceHeaders.Current);
        var hasCallerKey = request.IdempotencyKey.Length > 0;
        if (!hasCallerKey) request.IdempotencyKey = CancelRows.GeneratedKeyOf(id);
        if (CancelRows.IsCancellableByKey(request, id)) request.CallId = CallIds.Generate(Environment);
        return new SwimOutboxRow
        {
            Id = id,
            Name = submission.Name!,
            Aliases = ApplyTag(db, string.Join(' ', submission.Aliases)),
            Request = request.ToByteArray(),
            HasBusinessKey = submission.HasBusinessKey || !hasCallerKey,
            TraceParent = OmitIfTooLong(db, nameof(SwimOutboxRow.TraceParent), trace.Parent),
            TraceState = OmitIfTooLong(db, nameof(SwimOutboxRow.TraceState), trace.State),
            CreatedUnixMs = Environment.Time.GetUtcNow().ToUnixTimeMilliseconds(),
        };
    }

    private string ApplyTag(DbContext db, string aliases)
    {
        if (TagFor?.Invoke(db) is not { } tag) return aliases;
        if (tag.TryApplyTo(aliases, db) is { } tagged) return tagged;
        if (_narrowColumns.TryAdd((db.GetType(), nameof(SwimOutboxRow.Aliases)), true)) OutboxLog.TagOmitted(_log, db.GetType().Name);
        return aliases;
    }

    // The application's conventions may limit the column's length, and a trace isn't worth failing the save.
    private string? OmitIfTooLong(DbContext db, string column, string? text)
    {
        var length = db.Model.FindEntityType(typeof(SwimOutboxRow))!.FindProperty(column)?.GetMaxLength();
        if (!(length > 0 && text?.Length > length)) return text;
        if (_narrowColumns.TryAdd((db.GetType(), column), true)) OutboxLog.TraceOmitted(_log, db.GetType().Name, column);
        return null;
    }
}
