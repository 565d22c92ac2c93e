using System.Linq.Expressions;
using Google.Protobuf;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Infrastructure;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Swim.Client;
using Swim.Client.Flows;
using Swim.Client.Flows.Compiling;
using Swim.Client.Jobs;
using Swim.Client.Values;

namespace Swim.EntityFrameworkCore;

/// <summary>Makes rows. Each holds a finished request with a key, so a relay may submit it any number of times.</summary>
internal sealed class OutboxWriter
{
    // For a context that no application has made.
    private static readonly OutboxWriter Plain = new(Surroundings.None, null, NullLogger.Instance);

    private readonly Surroundings _surroundings;
    private readonly ClientJson _json;

    public OutboxWriter(IServiceProvider services, IOptions<SwimClientOptions> client, ILogger<SwimClient> log)
        : this(Surroundings.Of(services), client.Value, log)
    {
    }

    private OutboxWriter(Surroundings surroundings, SwimClientOptions? client, ILogger log) =>
        (_surroundings, _json) = (surroundings, new ClientJson(client?.Json, log) { OfOwnHandlers = surroundings.HandlerJson });

    public static OutboxWriter Of(DbContext db)
    {
        ArgumentNullException.ThrowIfNull(db);
        if (db.Model.FindEntityType(typeof(SwimOutboxRow)) is null)
        {
            throw new InvalidOperationException(
                $"{db.GetType().Name} has no outbox. Call modelBuilder.AddSwimOutbox() in OnModelCreating, and add a migration.");
        }

        return CoreOptionsOf(db)?.ApplicationServiceProvider?.GetService<OutboxWriter>() ?? Plain;
    }

    public void AddJob(DbContext db, LambdaExpression lambda, JobOptions options)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        var ids = new UnsavedIds(db);
        var call = JobCall.Read(lambda, ids.Guard);
        foreach (var value in call.Values) ids.CheckKeyOf(value);
        // The relay may be late, and that must not lengthen the delay.
        if (options is { At: null, Delay: { } delay } && delay > TimeSpan.Zero && delay <= Spelling.WaitMax)
            options = options with { At = _surroundings.Time.GetUtcNow() + delay, Delay = null };
        Add(db, JobDocument.Write(call, options, _json.ForHandlers));
    }

    public void AddFlow<TIn, TOut>(DbContext db, Flow<TIn, TOut> flow, TIn input, FlowOptions options)
    {
        ArgumentNullException.ThrowIfNull(flow);
        new UnsavedIds(db).CheckKeyOf(input);
        options = options.For(_json);
        Add(db, FlowRuns.Write(flow, input, options, _json.With(options.Json)));
    }

    private static CoreOptionsExtension? CoreOptionsOf(DbContext db) =>
        db.GetService<IDbContextOptions>().FindExtension<CoreOptionsExtension>();

    private void Add(DbContext db, Submission submission)
    {
        var (id, request, trace) = (_surroundings.NewGuid(), submission.Request, TraceHeaders.Current);
        var hasOwnKey = request.IdempotencyKey.Length > 0;
        if (!hasOwnKey) request.IdempotencyKey = $"outbox-{id:N}";
        db.Add(new SwimOutboxRow
        {
            Id = id,
            Name = submission.Name!,
            Aliases = string.Join(' ', submission.Aliases),
            Request = request.ToByteArray(),
            HasBusinessKey = submission.HasBusinessKey || !hasOwnKey,
            TraceParent = trace.Parent,
            TraceState = trace.State,
            CreatedUnixMs = _surroundings.Time.GetUtcNow().ToUnixTimeMilliseconds(),
        });
        foreach (var link in CoreOptionsOf(db)?.Interceptors?.OfType<OutboxLink>() ?? []) link.Expect(db);
    }
}
