using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Handlers;

/// <summary>Compiles the limit of a <see cref="SwimTaskAttribute"/>. Jobs, ticks and steps with equal values get the same key.</summary>
/// <param name="Name">What the key begins with.</param>
/// <param name="Max">How many attempts may run at once.</param>
/// <param name="Input">The index of the input that completes the key; null if all calls share one key.</param>
/// <param name="Member">The member of that input, as JSON names it; null for the whole input.</param>
internal sealed record HandlerLimit(string Name, int Max, int? Input = null, string? Member = null)
{
    public const int CountMax = 100_000;

    // This bounds a key as the document spells it. A node takes a value of any length.
    private const int KeyLengthMax = 256;

    /// <summary>Gives null for a handler without a limit.</summary>
    /// <exception cref="ArgumentException">The attribute is wrong.</exception>
    public static HandlerLimit? Of(SwimTaskAttribute task, HandlerInputs inputs, JsonSerializerOptions json)
    {
        if (!task.HasLimit) return null;
        if (task.Concurrency == 0) throw Wrong(task, "ConcurrencyBy needs a limit: add Concurrency = 1.");
        if (task.Concurrency is < 0 or > CountMax) throw Wrong(task, $"Concurrency ({task.Concurrency}) must be 1 to {CountMax}.");
        var limit = new HandlerLimit(task.LimitName, task.Concurrency);
        if (task.ConcurrencyBy is not { } by) return limit;
        if (task.LimitInput is { } input) return limit with { Input = input };
        var members = MembersOf(inputs, json);
        // The parameter of a record's constructor may differ from its property in case.
        var member = members.GetValueOrDefault(by)
            ?? members.FirstOrDefault(one => one.Key.Equals(by, StringComparison.OrdinalIgnoreCase)).Value;
        if (member is not null) return limit with { Input = 0, Member = member };
        var known = string.Join(", ", inputs.All.Select(static one => one.Name).Concat(members.Keys));
        throw Wrong(task, $"ConcurrencyBy '{by}' is no parameter of the handler, and no property of its only record that JSON has. "
            + (known.Length == 0 ? "Remove it." : $"Name one of these: {known}."));
    }

    /// <summary>Gives what is wrong with a handler's limit, or null.</summary>
    public static string? FaultIn(Handler handler, JsonSerializerOptions json)
    {
        try
        {
            Of(handler.Settings, handler.Inputs, json);
            return null;
        }
        catch (Exception fault) when (fault is ArgumentException or InvalidOperationException or NotSupportedException)
        {
            return $"{handler.Origin}: {fault.Message}";
        }
    }

    /// <summary>Writes an entry of <c>concurrency</c>. <paramref name="valueOf"/> gives the value of an input by its index.</summary>
    /// <exception cref="ArgumentException">The key is too long for a document.</exception>
    public JsonObject Write(Func<int, Wire> valueOf)
    {
        var key = Input is { } input ? $"{Name}{Subjects.Separator}{TextOf(Pick(valueOf(input)))}" : Name;
        return key.Length <= KeyLengthMax ? new JsonObject { ["key"] = key, ["max"] = Max } : throw new ArgumentException(
            $"The concurrency key of {Name} takes {key.Length} characters in the document, and {KeyLengthMax} are allowed. "
            + "Pass the value of ConcurrencyBy in the input of the flow instead of writing it into the step, or shorten the names.");
    }

    private static ArgumentException Wrong(SwimTaskAttribute task, string why) => new($"The limit of '{task.Name}' is not valid. {why}");

    // Maps the names in C# to those in JSON.
    private static Dictionary<string, string> MembersOf(HandlerInputs inputs, JsonSerializerOptions json)
    {
        var members = new Dictionary<string, string>(StringComparer.Ordinal);
        if (inputs.RecordFor(json) is not { } record) return members;
        foreach (var property in json.GetTypeInfo(Nullable.GetUnderlyingType(record) ?? record).Properties)
        {
            if (property is { Get: not null, IsExtensionData: false, AttributeProvider: MemberInfo member })
                members[member.Name] = property.Name;
        }

        return members;
    }

    // Other constants than texts go through an expression, so that a node spells them as it spells the values of an input.
    private static string TextOf(Wire value) => value switch
    {
        Wire.Constant { Value: null } => "null",
        Wire.Computed => value.Write()!.GetValue<string>(),
        Wire.Constant { Value: var text } when text.GetValueKind() == JsonValueKind.String => value.Write()!.GetValue<string>(),
        _ => Spelling.Embed($"true ? {ExpressionOf(value)} : $RUN"),
    };

    private static string ExpressionOf(Wire value) => value switch
    {
        Wire.Computed computed => $"({computed.Text()})",
        Wire.Items list => $"[{string.Join(',', list.InOrder.Select(ExpressionOf))}]",
        Wire.Members map =>
            "{" + string.Join(',', map.ByName.Select(static one => $"{Spelling.Quote(one.Key)}:{ExpressionOf(one.Value)}")) + " }",
        _ => $"json({Spelling.Quote(((Wire.Constant)value).Value?.ToJsonString() ?? "null")})",
    };

    // A member that is absent counts as null, and so does a member of a record that is null.
    private Wire Pick(Wire input) => input switch
    {
        _ when Member is null => input,
        Wire.Computed whole => new Wire.Computed(() => $"default(default({whole.Text()}, {{}})[{Spelling.Quote(Member)}], null)"),
        Wire.Members known when known.ByName.TryGetValue(Member, out var value) => value,
        _ => new Wire.Constant(null),
    };
}
