namespace Swim.Core.Workflows;

/// <summary>
/// Reads a task's <c>concurrency</c> and <c>rate</c> fields. A limit without a key uses the name of the task's tool as its key.
/// </summary>
internal sealed class LimitReader(ReadingContext context, SchedulingReader keyReader, string tool)
{
    private const int LimitsPerKindMax = 8;
    private static readonly string[] Fields = ["key", "max", "on_limit"];

    public List<Limit> Read(ObjectFields task) =>
        [.. Items(task, "concurrency").Select(ReadConcurrency), .. Items(task, "rate").Select(ReadRate)];

    private IEnumerable<LocatedNode> Items(ObjectFields task, string name)
    {
        if (!task.TryGet(name, out var field)) return [];
        if (field.Kind != DocumentKind.List) return [field];
        if (field.Node.Items.Count <= LimitsPerKindMax) return Enumerable.Range(0, field.Node.Items.Count).Select(field.Item);
        context.Report(DocumentErrorCode.ResourceExhausted, field, $"'{name}' can have {LimitsPerKindMax} entries: remove some.");
        return [];
    }

    private Limit ReadConcurrency(LocatedNode location)
    {
        var defaultLimit = new Limit(tool, 1, TimeSpan.Zero, OnLimit.Queue);
        // A bare number is rejected, because it could mean either the key or the limit.
        if (location.Kind == DocumentKind.Number || (location.Kind == DocumentKind.Text && location.Node.Value.All(char.IsAsciiDigit)))
            context.Invalid(location, "'concurrency' is a key, or an object: write concurrency: { key: database, max: 4 }.");
        if (location.Kind != DocumentKind.Map) return defaultLimit with { Key = keyReader.ReadKey(location) };
        var fields = ObjectFields.Of(context, location, "concurrency", [.. Fields, "adaptive"])!;
        var limit = ApplyCommonFields(defaultLimit with { Max = (int?)fields.Integer("max", 1, Limit.CountMax) ?? 1 }, fields);
        if (fields.Boolean("adaptive") != true) return limit;
        context.RequireFormat(DocumentFormat.FailureHandling);
        if (!fields.Has("max")) context.Invalid(location, "'adaptive' learns a limit up to 'max': add that.");
        if (limit.OnLimit != OnLimit.Queue)
            context.Invalid(
                fields.LocationOf("on_limit"), "An adaptive limit falls, and would then cancel tasks: write 'on_limit: queue'.");
        return limit with { IsAdaptive = true };
    }

    private Limit ReadRate(LocatedNode location)
    {
        if (location.Kind != DocumentKind.Map) return ParseRate(location);
        var fields = ObjectFields.Of(context, location, "rate", Fields)!;
        var limit = ApplyCommonFields(ParseRate(fields.TryGet("max", out var max) ? max : location), fields);
        if (limit.OnLimit == OnLimit.CancelRunning)
            context.Invalid(location, "A rate counts starts, so 'cancel_running' would free nothing: write 'queue' or 'cancel_new'.");
        return limit;
    }

    private Limit ApplyCommonFields(Limit limit, ObjectFields fields) => limit with
    {
        Key = fields.TryGet("key", out var key) ? keyReader.ReadKey(key) : tool,
        OnLimit = fields.Choice<OnLimit>("on_limit") ?? OnLimit.Queue,
    };

    private Limit ParseRate(LocatedNode location)
    {
        if (Limit.OfRate(tool, location.Node.Value) is { } rate) return rate;
        context.Invalid(location, $"A rate is 1 to {Limit.CountMax} starts in whole seconds, up to a day: "
            + "write 100/min, 5/10s or { key: api, max: 100/min }.");
        return new Limit(tool, 1, Limit.PeriodMax, OnLimit.Queue);
    }
}
