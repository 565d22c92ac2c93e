using System.Globalization;
using System.Text;
using Swim.Core.Primitives;

namespace Swim.Core.Workflows;

/// <summary>
/// Gives typed access to the fields of one object in a workflow document, such as a task or its <c>retry</c> settings. Field names are
/// snake_case, but camelCase is accepted too, and a null field counts as missing. Unknown, duplicate and mistyped fields are reported to
/// the <c>ReadingContext</c>, except that unknown fields in a stored document are ignored.
/// </summary>
internal sealed class ObjectFields
{
    private readonly Dictionary<string, LocatedNode> _fields = new(StringComparer.Ordinal);
    private readonly ReadingContext _context;

    private ObjectFields(ReadingContext context, LocatedNode location) => (_context, Location) = (context, location);

    /// <summary>The object itself, with its location in the document.</summary>
    public LocatedNode Location { get; }

    /// <summary>
    /// Reads the fields of <paramref name="location"/>. If it isn't an object, reports an error and returns null.
    /// <paramref name="objectName"/> describes the object in messages.
    /// </summary>
    public static ObjectFields? Of(ReadingContext context, LocatedNode location, string objectName, IReadOnlyList<string> knownFields)
    {
        if (location.Kind != DocumentKind.Map)
        {
            context.Invalid(
                location, $"{objectName} must be an object, and this is {location.Node.Describe()}: {ObjectSyntaxHint(location.Node)}.");
            return null;
        }
        var fields = new ObjectFields(context, location);
        foreach (var member in location.Node.Members.TakeWhile(_ => !context.ShouldStop)) fields.Add(member, objectName, knownFields);
        return fields;
    }

    /// <summary>Gets a field, unless it is missing or null.</summary>
    public bool TryGet(string name, out LocatedNode field) => _fields.TryGetValue(name, out field) && field.Kind != DocumentKind.Null;

    /// <summary>Gets a field like <see cref="TryGet"/>, but also if its value is null.</summary>
    public bool TryGetEvenNull(string name, out LocatedNode field) => _fields.TryGetValue(name, out field);

    public bool Has(string name) => TryGet(name, out _);

    /// <summary>Returns a field with its location, or the object itself if the field is missing.</summary>
    public LocatedNode LocationOf(string name) => TryGet(name, out var field) ? field : Location;

    /// <summary>Removes the given fields, and returns them as a separate set for the same object.</summary>
    public ObjectFields Split(IEnumerable<string> names)
    {
        var split = new ObjectFields(_context, Location);
        foreach (var name in names)
        {
            if (_fields.Remove(name, out var field)) split._fields[name] = field;
        }

        return split;
    }

    /// <summary>Copies the missing fields from the defaults.</summary>
    public void ApplyDefaults(ObjectFields? defaults)
    {
        foreach (var (name, field) in defaults?._fields.Where(entry => !Has(entry.Key)) ?? [])
        {
            _context.Budget.SpendOn(field.Node);
            if (_context.CheckBudget(field)) _fields[name] = field;
        }
    }

    /// <summary>
    /// Reports an error for each of the given fields that is present. The message is the field's name followed by
    /// <paramref name="reason"/>.
    /// </summary>
    public void Reject(IEnumerable<string> names, Wording reason)
    {
        foreach (var name in names.Where(Has)) _context.Invalid(_fields[name], $"'{name}' " + reason);
    }

    /// <summary>
    /// Returns the first of several mutually exclusive fields that is present, or null if there is none. Any others are reported as errors.
    /// </summary>
    public string? OneOf(string[] names)
    {
        if (Array.Find(names, Has) is not { } first) return null;
        foreach (var name in names.Where(name => name != first && Has(name)))
            _context.Invalid(_fields[name], $"'{name}' does not go with '{first}': remove one of them.");
        return first;
    }

    /// <summary>Reads a duration with a unit, truncated to whole milliseconds. Returns null if it is missing or invalid.</summary>
    public TimeSpan? Duration(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (WaitTerms.ValidateArgument(name, field.Node.ToJsonNode()) is { } error) _context.Invalid(field, error);
        return WaitTerms.ParseDuration(field.Node.Value) is { } time ? TimeSpan.FromMilliseconds((long)time.TotalMilliseconds) : null;
    }

    /// <summary>Reads the <c>timeout</c> of a workflow or child workflow. Returns null if it is missing.</summary>
    public TimeSpan? Timeout()
    {
        var timeout = Duration("timeout");
        if (timeout == TimeSpan.Zero) Reject(["timeout"], "must be at least 1ms: remove it for no limit.");
        return timeout;
    }

    /// <summary>Reads a string. Returns null if it is missing or invalid.</summary>
    public string? Text(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (field.Kind == DocumentKind.Text) return field.Node.Value;
        _context.Invalid(field, $"'{name}' must be a string, and this is {field.Node.Describe()}: {(field.Kind is DocumentKind.List or DocumentKind.Map ? "write one text" : "put it in quotes")}.");
        return null;
    }

    /// <summary>
    /// Reads an enum value, ignoring case, spaces, hyphens and underscores. Returns null if it is missing or invalid. <c>otherForms</c> is
    /// appended to the list of choices in the error message.
    /// </summary>
    public T? Choice<T>(string name, string otherForms = "")
        where T : struct, Enum
    {
        if (!TryGet(name, out var field)) return null;
        var letters = string.Concat(field.Node.Value.Where(static character => character is not ('_' or '-' or ' ')));
        if (letters.All(char.IsAsciiLetter) && Enum.TryParse<T>(letters, ignoreCase: true, out var choice)) return choice;
        var found = field.Kind == DocumentKind.Text ? $"'{DocumentPath.Shorten(field.Node.Value)}'" : field.Node.Describe();
        var words = Enum.GetValues<T>().Select(EnumName.Lower);
        var suggestion = FieldNameHints.ValueAdvice(name, letters) ?? Wording.Near(field.Node.Value, words);
        _context.Invalid(field, $"'{name}' cannot be {found}: write one of {string.Join(", ", words)}{otherForms}." + suggestion);
        return null;
    }

    /// <summary>
    /// Reads a list of capabilities, and returns them in ordinal order, separated by spaces. Returns null if the field is missing or
    /// invalid.
    /// </summary>
    public string? Capabilities(string name)
    {
        if (!TryGet(name, out var field)) return null;
        var names = field.Kind == DocumentKind.List ? field.Node.Items : [field.Node];
        if (names.Count <= WorkerTool.CapabilitiesMax
            && names.All(static item => item.Kind == DocumentKind.Text && WorkerTool.IsName(item.Value)))
            return string.Join(' ', names.Select(static item => item.Value).Distinct().Order(StringComparer.Ordinal));
        _context.Invalid(field, $"'{name}' must be a list of at most {WorkerTool.CapabilitiesMax} names, each of {WorkerTool.NameRule}.");
        return null;
    }

    /// <summary>Reads a Boolean. Returns null if it is missing or invalid.</summary>
    public bool? Boolean(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (Unquoted(field) is { Kind: DocumentKind.Boolean } truth) return truth.Node.IsTrue;
        _context.Invalid(field, $"'{name}' must be true or false, and this is {field.Node.Describe()}: write one of the two.");
        return null;
    }

    /// <summary>Reads an integer within inclusive bounds. Returns null if it is missing or invalid.</summary>
    public long? Integer(string name, long min, long max)
    {
        if (!TryGet(name, out var field)) return null;
        field = Unquoted(field);
        if (field.Kind == DocumentKind.Number && JsonNumber.TryParse(field.Node.Value, out var number)
            && number.TryGetInt64(out var value) && value >= min && value <= max) return value;
        var (found, advice) = field.Kind switch
        {
            DocumentKind.Number => (DocumentPath.Shorten(field.Node.Value), "correct it"),
            DocumentKind.Text => ($"the text '{DocumentPath.Shorten(field.Node.Value)}'", "write only digits"),
            _ => (field.Node.Describe(), "correct it"),
        };
        _context.Invalid(field, $"'{name}' must be a whole number from {min} to {max}, and this is {found}: {advice}.");
        return null;
    }

    /// <summary>
    /// Reads a duration that is either a number of milliseconds or a string such as <c>30s</c>. Returns null if it is missing or invalid.
    /// </summary>
    public TimeSpan? Milliseconds(string name, long min, TimeSpan max)
    {
        if (!TryGet(name, out var field) || Unquoted(field).Kind != DocumentKind.Text)
            return Integer(name, min, (long)max.TotalMilliseconds) is { } value ? TimeSpan.FromMilliseconds(value) : null;
        if (DurationText.TryParse(field.Node.Value, out var time) && time.Ticks % TimeSpan.TicksPerMillisecond == 0
            && time.TotalMilliseconds >= min && time <= max)
            return time;
        _context.Invalid(field, $"'{name}' must be from {min} to {(long)max.TotalMilliseconds} milliseconds, and this is "
            + $"'{DocumentPath.Shorten(field.Node.Value)}': write a whole number, or a time such as 30s.");
        return null;
    }

    /// <summary>
    /// Converts a quoted number or Boolean to that type, and returns any other value unchanged. The canonical form never has such quotes,
    /// so this leniency doesn't affect a document's format.
    /// </summary>
    public LocatedNode Unquoted(LocatedNode field)
    {
        var node = field.Node;
        if (node.Kind != DocumentKind.Text || _context.Options.IsStored) return field;
        if (bool.TryParse(node.Value, out var truth)) return field with { Node = DocumentNode.Boolean(truth, node.Line, node.Column) };
        // Only plain digits are accepted, because many people write a thousand as "1.000".
        return long.TryParse(node.Value.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? field with { Node = DocumentNode.Number(number.ToString(CultureInfo.InvariantCulture), node.Line, node.Column) }
            : field;
    }

    private void Add(DocumentMember member, string objectName, IReadOnlyList<string> knownFields)
    {
        var name = knownFields.Contains(member.Name) ? member.Name : ToSnakeCase(member.Name);
        // Names that start with $ exist only in the stored form.
        if (_context.Options.IsStored && name.StartsWith('$')) _fields[name] = Location.Member(member);
        if (!knownFields.Contains(name) && _context.Options.IsStored) return;
        if (!knownFields.Contains(name))
            _context.Invalid(
                Location.NameOf(member),
                $"{objectName} has no field '{DocumentPath.Shorten(member.Name)}'." + Hint(objectName, name, knownFields));
        else if (!_fields.TryAdd(name, Location.Member(member)))
            _context.Invalid(Location.NameOf(member),
                $"'{DocumentPath.Shorten(member.Name)}' is another spelling of '{name}', which is also here: remove one.");
    }

    private static Wording Hint(string objectName, string unknownName, IReadOnlyList<string> knownFields) =>
        FieldNameHints.Advice(objectName, unknownName)
        ?? (Wording.Near(unknownName, knownFields) is { IsEmpty: false } suggestion
            ? suggestion
            : $" Remove it; the fields are {string.Join(", ", knownFields)}.");

    // YAML reads "id:a" as a string, and does the same if the space after the colon isn't an ordinary space.
    private static string ObjectSyntaxHint(DocumentNode node)
    {
        var colon = node.Kind == DocumentKind.Text ? node.Value.IndexOf(':', StringComparison.Ordinal) : -1;
        return colon > 0 && colon + 1 < node.Value.Length && !char.IsAsciiDigit(node.Value[colon + 1])
            ? "a space must follow the colon"
            : "write it as fields";
    }

    /// <summary>Returns the standard spelling of a field name that may be in camelCase.</summary>
    public static string ToSnakeCase(string name)
    {
        if (name.Length is 0 or > 64 || !char.IsAsciiLetterLower(name[0])) return name;
        var snake = new StringBuilder(name.Length + 4);
        foreach (var character in name)
        {
            if (char.IsAsciiLetterUpper(character)) snake.Append('_').Append(char.ToLower(character, CultureInfo.InvariantCulture));
            else snake.Append(character);
        }
        return snake.ToString();
    }
}
