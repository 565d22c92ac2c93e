using Swim.Core.Workflows.Documents;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// Reads a task's <c>concurrency</c> and <c>rate</c> fields. A limit without a key uses the name of the task's tool as its key.
/// </summary>
internal sealed class LimitReader(ReadingContext context, SchedulingReader keys, string tool)
{
    private const int OfKindMax = 8;
    private static readonly string[] Fields = ["key", "max", "on_limit"];

    public List<Limit> Read(ObjectFields task) =>
        [.. Items(task, "concurrency").Select(ReadConcurrency), .. Items(task, "rate").Select(ReadRate)];

    private IEnumerable<PlacedNode> Items(ObjectFields task, string name)
    {
        if (!task.TryGet(name, out var field)) return [];
        if (field.Kind != DocumentKind.List) return [field];
        if (field.Node.Items.Count <= OfKindMax) return Enumerable.Range(0, field.Node.Items.Count).Select(field.Item);
        context.Report(DocumentErrorCode.ResourceExhausted, field, $"'{name}' can have {OfKindMax} entries: remove some.");
        return [];
    }

    private Limit ReadConcurrency(PlacedNode place)
    {
        var one = new Limit(tool, 1, TimeSpan.Zero, OnLimit.Queue);
        // A bare number is rejected, because it could mean either the key or the limit.
        if (place.Kind == DocumentKind.Number || (place.Kind == DocumentKind.Text && place.Node.Value.All(char.IsAsciiDigit)))
            context.Invalid(place, "'concurrency' is a key, or an object: write concurrency: { key: database, max: 4 }.");
        if (place.Kind != DocumentKind.Map) return one with { Key = keys.Key(place) };
        var fields = ObjectFields.Of(context, place, "concurrency", [.. Fields, "adaptive"])!;
        var limit = Complete(one with { Max = (int?)fields.Integer("max", 1, Limit.CountMax) ?? 1 }, fields);
        if (fields.Boolean("adaptive") != true) return limit;
        context.Need(LanguageLevel.OfFailures);
        if (!fields.Has("max")) context.Invalid(place, "'adaptive' learns a limit up to 'max': add that.");
        if (limit.OnLimit != OnLimit.Queue)
            context.Invalid(fields.PlaceOf("on_limit"), "An adaptive limit falls, and would then cancel tasks: write 'on_limit: queue'.");
        return limit with { IsAdaptive = true };
    }

    private Limit ReadRate(PlacedNode place)
    {
        if (place.Kind != DocumentKind.Map) return ParseRate(place);
        var fields = ObjectFields.Of(context, place, "rate", Fields)!;
        var limit = Complete(ParseRate(fields.TryGet("max", out var max) ? max : place), fields);
        if (limit.OnLimit == OnLimit.CancelRunning)
            context.Invalid(place, "A rate counts starts, so 'cancel_running' would free nothing: write 'queue' or 'cancel_new'.");
        return limit;
    }

    private Limit Complete(Limit limit, ObjectFields fields) => limit with
    {
        Key = fields.TryGet("key", out var key) ? keys.Key(key) : tool,
        OnLimit = fields.Choice<OnLimit>("on_limit") ?? OnLimit.Queue,
    };

    private Limit ParseRate(PlacedNode place)
    {
        if (Limit.OfRate(tool, place.Node.Value) is { } rate) return rate;
        context.Invalid(place, $"A rate is 1 to {Limit.CountMax} starts in whole seconds, up to a day: "
            + "write 100/min, 5/10s or { key: api, max: 100/min }.");
        return new Limit(tool, 1, Limit.PeriodMax, OnLimit.Queue);
    }
}
