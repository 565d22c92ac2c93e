using System.Linq.Expressions;
using System.Reflection;
using System.Security.Cryptography;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Swim.Client.Enqueueing;
using Swim.Client.Handlers;
using Swim.Client.Handlers.Lookup;
using Swim.Client.Syntax;
using Swim.Client.Values;
using Swim.V1;

namespace Swim.Client.Jobs;

/// <summary>
/// Describes a schedule as the application's code gives it, in a call of <c>AddSchedule</c> or <c>SetScheduleAsync</c>.
/// <paramref name="Write"/> creates the request once the handlers are known, and is null for <c>RemoveSchedule</c>.
/// </summary>
internal sealed record ScheduleInCode(string Namespace, string Name, Func<ValueJson, HandlerLookup, CreateScheduleRequest>? Write)
{
    /// <summary>Gets the lambda of a recurring job, or null for a flow.</summary>
    public LambdaExpression? Call { get; init; }

    /// <summary>Gets the function that writes the job or flow without the schedule's name and options. It is null for a removal.</summary>
    public Func<ValueJson, HandlerLookup, Submission>? WriteCall { get; init; }

    /// <summary>The headers that the call sets explicitly.</summary>
    public IReadOnlyDictionary<string, string> Headers { get; init; } = HeaderRules.None;
}

/// <summary>
/// Holds a declared schedule's summary, which other instances compare with their own, and the request that saves it. The request is null if
/// the schedule is to be removed.
/// </summary>
internal sealed record DeclaredSchedule(ScheduleDeclaration Declaration, CreateScheduleRequest? Request)
{
    /// <summary>Gets the headers that the declaration names, including those that it removes with a null value.</summary>
    public IEnumerable<string> NamedHeaders { get; init; } = [];
}

/// <summary>
/// Collects and validates the schedules that this application instance declares with <c>AddSchedule</c> and <c>RemoveSchedule</c>. The
/// worker reports a hash of each to its node, so that instances can tell whether they all agree. <c>ScheduleKeeper</c> saves the schedules.
/// </summary>
internal sealed class DeclaredSchedules(IServiceProvider services, HandlerTable handlers, ILoggerFactory loggers)
{
    /// <summary>The label that names the application to which a schedule belongs.</summary>
    public const string Label = "declared-by";

    public const string DefaultNamespace = "default";

    public const int CountMax = 1_000;

    private readonly List<string> _errors = [];

    /// <summary>Gets the name of the entry assembly.</summary>
    public static string Program { get; } = Assembly.GetEntryAssembly()?.GetName().Name ?? "";

    /// <summary>Gets an ID that changes whenever the entry assembly is built from other sources.</summary>
    public static string Build { get; } = Assembly.GetEntryAssembly()?.ManifestModule.ModuleVersionId.ToString("N") ?? "";

    public string Application { get; } = services.GetRequiredService<IOptions<SwimWorkerOptions>>().Value.Application
        ?? services.GetService<IHostEnvironment>()?.ApplicationName ?? AppDomain.CurrentDomain.FriendlyName;

    public IReadOnlyList<DeclaredSchedule> All
    {
        get
        {
            lock (_errors) return field ??= Read();
        }
    }

    public WorkerHello AddTo(WorkerHello hello)
    {
        hello.Schedules.Add(All.Select(static schedule => schedule.Declaration));
        return hello;
    }

    /// <summary>
    /// Throws one exception that lists all errors. <paramref name="findError"/> returns a node's verdict on cron expressions and time
    /// zones, which a client can't validate.
    /// </summary>
    public void Check(Func<CreateScheduleRequest, string?>? findError = null)
    {
        var nodeErrors =
            from request in All.Select(static schedule => schedule.Request).OfType<CreateScheduleRequest>()
            let error = findError?.Invoke(request)
            where error is not null
            select $"'{request.Name}': {error}";
        List<string> errors = [.. nodeErrors, .. _errors];
        if (errors.Count > 0) throw new InvalidOperationException(string.Join("\n- ", errors.Prepend("The schedules cannot be declared:")));
    }

    /// <summary>Returns the hash of a schedule's settings, which doesn't depend on the order of its labels and headers.</summary>
    private static string HashOf(CreateScheduleRequest request)
    {
        var sorted = request.Clone();
        sorted.Labels.Clear();
        foreach (var (name, value) in request.Labels.OrderBy(static label => label.Key, StringComparer.Ordinal))
            sorted.Labels[name] = value;
        sorted.Headers.Clear();
        foreach (var (name, value) in request.Headers.OrderBy(static header => header.Key, StringComparer.Ordinal))
            sorted.Headers[name] = value;
        return Convert.ToHexStringLower(SHA256.HashData(sorted.ToByteArray()), 0, 16);
    }

    private List<DeclaredSchedule> Read()
    {
        var json = new ValueJson(handlers.Json, loggers.CreateLogger<SwimClient>());
        var all = services.GetServices<ScheduleInCode>().Select(inCode => Read(inCode, json)).OfType<DeclaredSchedule>()
            .DistinctBy(static declared => declared.Declaration).ToList();
        foreach (var duplicates in all.GroupBy(static declared => (declared.Declaration.Namespace, declared.Declaration.Name))
            .Where(duplicates => duplicates.Count() > 1))
            _errors.Add($"'{duplicates.Key.Name}' is declared in {duplicates.Count()} ways: keep one AddSchedule or RemoveSchedule.");
        if (all.Count > CountMax) _errors.Add($"An application can declare {CountMax} schedules. Save more with SetScheduleAsync.");
        return all;
    }

    private DeclaredSchedule? Read(ScheduleInCode schedule, ValueJson json)
    {
        var namespaceName = string.IsNullOrEmpty(schedule.Namespace) ? DefaultNamespace : schedule.Namespace;
        var declaration = new ScheduleDeclaration
        {
            Application = Application,
            Namespace = namespaceName,
            Name = schedule.Name,
            Program = Program,
            Build = Build,
        };
        if (!ScheduleSyntax.IsName(schedule.Name))
            _errors.Add($"'{schedule.Name}' cannot be the name of a schedule: use {ScheduleSyntax.NameRule}.");
        try
        {
            var request = schedule.Write?.Invoke(json, handlers.Lookup);
            var headers = SensitiveHeader.Add(schedule.Headers, SensitiveHeader.PathsIn(request?.Headers));
            if (request is not null) HeaderRules.ValidateAndCopy(request.Headers, headers!, schedule.Name);
            if (request is not null) services.GetRequiredService<EnqueueHooks>().AddFailureHandler(request, handlers.Lookup);
            if (request is not null) VaryingArgumentFinder.RejectClockReading(request.InputJson);
            if (schedule.WriteCall?.Invoke(json, handlers.Lookup).Request is { } call)
            {
                declaration.CallHash = HashOf(new CreateScheduleRequest
                {
                    Namespace = namespaceName,
                    Document = call.Document,
                    InputJson = call.InputJson,
                    Headers = { request!.Headers },
                });
            }

            return CreateDeclared(declaration, request) with { NamedHeaders = schedule.Headers.Keys };
        }
        catch (Exception error) when (error is ArgumentException or InvalidOperationException or NotSupportedException)
        {
            _errors.Add($"'{schedule.Name}': {error.Message}");
            return null;
        }
    }

    private DeclaredSchedule CreateDeclared(ScheduleDeclaration declaration, CreateScheduleRequest? request)
    {
        declaration.Removes = request is null;
        if (request is null) return new DeclaredSchedule(declaration, null);
        request.Namespace = declaration.Namespace;
        request.Name = declaration.Name;
        request.Labels[Label] = Application;
        declaration.Hash = HashOf(request);
        return new DeclaredSchedule(declaration, request);
    }
}
