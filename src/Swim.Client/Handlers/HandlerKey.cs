using System.Reflection;
using System.Text.Json;
using Swim.Client.Flows.Compiling;

namespace Swim.Client.Handlers;

/// <summary>
/// Builds the key of a handler's concurrency limit, rate limit or fairness rule: a name, optionally followed by the value of an argument or
/// a header. Jobs, recurring jobs and steps with equal values get the same key.
/// </summary>
/// <param name="Name">The prefix of the key.</param>
/// <param name="Input">The index of the handler's input whose value completes the key, or null.</param>
/// <param name="Member">The JSON name of the member of that input, or null for the whole input.</param>
/// <param name="Header">The header that completes the key, or null.</param>
internal sealed record HandlerKey(string Name, int? Input = null, string? Member = null, string? Header = null)
{
    private const string HeaderPrefix = "header:";

    // This limits the key's text in the document. The value that a node inserts can have any length.
    private const int KeyLengthMax = 256;

    /// <summary>Returns the header that a setting such as <c>ConcurrencyBy</c> names, or null.</summary>
    public static string? HeaderIn(string? by) =>
        by?.StartsWith(HeaderPrefix, StringComparison.OrdinalIgnoreCase) == true ? by[HeaderPrefix.Length..].Trim() : null;

    /// <summary>
    /// Creates the key for a setting such as <c>ConcurrencyBy</c>. Returns null if <paramref name="by"/> names no input, record member or
    /// header.
    /// </summary>
    public static HandlerKey? Find(string name, string? by, int? input, HandlerInputs inputs, JsonSerializerOptions json)
    {
        if (by is null || input is not null) return new(name, input);
        if (HeaderIn(by) is [_, ..] header) return new(name, Header: header);
        var members = MembersOf(inputs, json);
        // The parameter of a record's constructor may differ from its property in case.
        var member = members.GetValueOrDefault(by)
            ?? members.FirstOrDefault(entry => entry.Key.Equals(by, StringComparison.OrdinalIgnoreCase)).Value;
        return member is null ? null : new(name, 0, member);
    }

    /// <summary>Returns the names that such a setting can use, for an error message.</summary>
    public static IEnumerable<string> ChoicesFor(HandlerInputs inputs, JsonSerializerOptions json) =>
        inputs.All.Select(static input => input.Name!).Concat(MembersOf(inputs, json).Keys);

    /// <summary>Returns the argument or header that completes the key, as a worker declares it.</summary>
    public string SourceIn(HandlerInputs inputs, JsonSerializerOptions json) => this switch
    {
        { Header: { } header } => HeaderPrefix + header,
        { Member: { } member } => member,
        { Input: not null } when inputs.RecordFor(json) is not null => "*",
        { Input: { } input } =>
            string.Join('|', inputs.NamesOf(inputs.All[input], json).Prepend(inputs.NamesIn(json).Names[input]).Distinct()),
        _ => "",
    };

    /// <exception cref="ArgumentException">The key is too long for a document.</exception>
    public string Write(InputValue valueOf)
    {
        var key = this switch
        {
            { Input: { } input } => $"{Name}{SubjectNames.Separator}{TextOf(SelectMember(valueOf(input, isWhole: Member is null)))}",
            // The expression mentions `$RUN`, because a node would otherwise treat the braces as plain text.
            { Header: { } header } =>
                Name + SubjectNames.Separator
                    + DocumentSyntax.Embed($"true ? default($HEADERS[{DocumentSyntax.Quote(header)}], null) : $RUN"),
            _ => Name,
        };
        return key.Length <= KeyLengthMax ? key : throw new ArgumentException(
            $"The limit key of {Name} takes {key.Length} characters in the document, and {KeyLengthMax} are allowed. Pass the value of "
            + "ConcurrencyBy, RateBy or FairnessBy in the input of the flow instead of writing it into the step, or shorten the names.");
    }

    // Maps the C# names of the single record's members to their JSON names.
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

    // A constant other than a string is written as an expression, so that the node formats it exactly like a value from the input.
    private static string TextOf(FlowValue value) => value switch
    {
        FlowValue.Constant { Value: null } => "null",
        FlowValue.Computed => value.Write()!.GetValue<string>(),
        FlowValue.Constant { Value: var text } when text.GetValueKind() == JsonValueKind.String => value.Write()!.GetValue<string>(),
        _ => DocumentSyntax.Embed($"true ? {ExpressionOf(value)} : $RUN"),
    };

    private static string ExpressionOf(FlowValue value) => value switch
    {
        FlowValue.Computed computed => $"({computed.Text()})",
        FlowValue.Items list => $"[{string.Join(',', list.InOrder.Select(ExpressionOf))}]",
        FlowValue.Members map =>
            "{" + string.Join(',', map.ByName.Select(static member => $"{DocumentSyntax.Quote(member.Key)}:{ExpressionOf(member.Value)}"))
                + " }",
        _ => $"json({DocumentSyntax.Quote(((FlowValue.Constant)value).Value?.ToJsonString() ?? "null")})",
    };

    // A member that is absent counts as null, and so does a member of a record that is null.
    private FlowValue SelectMember(FlowValue input) => input switch
    {
        _ when Member is null => input,
        FlowValue.Computed whole =>
            new FlowValue.Computed(() => $"default(default({whole.Text()}, {{}})[{DocumentSyntax.Quote(Member)}], null)"),
        FlowValue.Members built when built.ByName.TryGetValue(Member, out var value) => value,
        _ => new FlowValue.Constant(null),
    };
}

/// <summary>
/// Returns the symbolic value of one of a handler's inputs. <c>isWhole</c> is false if the caller needs only one of its members.
/// </summary>
internal delegate FlowValue InputValue(int index, bool isWhole);
