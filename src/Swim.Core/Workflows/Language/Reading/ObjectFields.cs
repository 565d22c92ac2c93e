using System.Globalization;
using System.Text;
using Swim.Core.Primitives;
using Swim.Core.Workflows.Control;
using Swim.Core.Workflows.Documents;
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows.Reading;

/// <summary>
/// The known fields of one object of the language. Field names are snake_case; their camelCase spelling is the same field.
/// A field that is null counts as left out. Whatever is unknown, doubled or of the wrong type is reported to the context; in a stored
/// document what is unknown is passed over.
/// </summary>
internal sealed class ObjectFields
{
    private readonly Dictionary<string, PlacedNode> _fields = new(StringComparer.Ordinal);
    private readonly ReadingContext _context;

    private ObjectFields(ReadingContext context, PlacedNode place) => (_context, Place) = (context, place);

    /// <summary>The object itself.</summary>
    public PlacedNode Place { get; }

    /// <summary>The fields of <paramref name="place"/>; null after reporting when it is not an object. <paramref name="what"/> names it in messages.</summary>
    public static ObjectFields? Of(ReadingContext context, PlacedNode place, string what, IReadOnlyList<string> known)
    {
        if (place.Kind != DocumentKind.Map)
        {
            context.Invalid(place, $"{what} must be an object, and this is {place.Node.Describe()}: {HowToBeAnObject(place.Node)}.");
            return null;
        }
        var fields = new ObjectFields(context, place);
        foreach (var member in place.Node.Members.TakeWhile(_ => !context.IsFull)) fields.Add(member, what, known);
        return fields;
    }

    /// <summary>The field, unless it is left out.</summary>
    public bool TryGet(string name, out PlacedNode field) => _fields.TryGetValue(name, out field) && field.Kind != DocumentKind.Null;

    /// <summary>As <see cref="TryGet"/>, where null is a value too.</summary>
    public bool TryGetEvenNull(string name, out PlacedNode field) => _fields.TryGetValue(name, out field);

    public bool Has(string name) => TryGet(name, out _);

    /// <summary>Where a field stands; the object where it is left out.</summary>
    public PlacedNode PlaceOf(string name) => TryGet(name, out var field) ? field : Place;

    /// <summary>Moves fields to another set, of the same object.</summary>
    public ObjectFields Split(IEnumerable<string> names)
    {
        var split = new ObjectFields(_context, Place);
        foreach (var name in names)
        {
            if (_fields.Remove(name, out var field)) split._fields[name] = field;
        }

        return split;
    }

    /// <summary>Takes the fields that it lacks from others.</summary>
    public void Complete(ObjectFields? defaults)
    {
        foreach (var (name, field) in defaults?._fields.Where(one => !Has(one.Key)) ?? [])
        {
            _context.Work.SpendOn(field.Node);
            if (_context.HasWorkLeft(field)) _fields[name] = field;
        }
    }

    /// <summary>Reports those of the fields that are there. <paramref name="why"/> follows the name.</summary>
    public void Refuse(IEnumerable<string> names, Wording why)
    {
        foreach (var name in names.Where(Has)) _context.Invalid(_fields[name], $"'{name}' " + why);
    }

    /// <summary>The one of the fields that is there; null for none. Further ones are reported.</summary>
    public string? OneOf(string[] names)
    {
        if (Array.Find(names, Has) is not { } first) return null;
        foreach (var name in names.Where(name => name != first && Has(name)))
            _context.Invalid(_fields[name], $"'{name}' does not go with '{first}': remove one of them.");
        return first;
    }

    /// <summary>A time with a unit, in whole milliseconds; null when left out or wrong.</summary>
    public TimeSpan? Duration(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (WaitTerms.FaultOf(name, field.Node.ToJsonNode()) is { } fault) _context.Invalid(field, fault);
        return WaitTerms.LengthOf(field.Node.Value) is { } time ? TimeSpan.FromMilliseconds((long)time.TotalMilliseconds) : null;
    }

    /// <summary>The limit of a workflow or a child; null when left out.</summary>
    public TimeSpan? Timeout()
    {
        var timeout = Duration("timeout");
        if (timeout == TimeSpan.Zero) Refuse(["timeout"], "must be at least 1ms: remove it for no limit.");
        return timeout;
    }

    /// <summary>A string; null when left out or wrong.</summary>
    public string? Text(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (field.Kind == DocumentKind.Text) return field.Node.Value;
        _context.Invalid(field, $"'{name}' must be a string, and this is {field.Node.Describe()}: {(field.Kind is DocumentKind.List or DocumentKind.Map ? "write one text" : "put it in quotes")}.");
        return null;
    }

    /// <summary>One of a few words, in any letter case and with '-' or '_'; null when left out or wrong.</summary>
    public T? Choice<T>(string name, string others = "")
        where T : struct, Enum
    {
        if (!TryGet(name, out var field)) return null;
        var letters = string.Concat(field.Node.Value.Where(static unit => unit is not ('_' or '-' or ' ')));
        if (letters.All(char.IsAsciiLetter) && Enum.TryParse<T>(letters, ignoreCase: true, out var choice)) return choice;
        var found = field.Kind == DocumentKind.Text ? $"'{DocumentPath.Shorten(field.Node.Value)}'" : field.Node.Describe();
        var words = Enum.GetValues<T>().Select(EnumName.Lower);
        var meant = ForeignWords.ValueAdvice(name, letters) ?? Wording.Near(field.Node.Value, words);
        _context.Invalid(field, $"'{name}' cannot be {found}: write one of {string.Join(", ", words)}{others}." + meant);
        return null;
    }

    /// <summary>Names of capabilities, in ordinal order and separated by spaces; null when left out or wrong.</summary>
    public string? Capabilities(string name)
    {
        if (!TryGet(name, out var field)) return null;
        var names = field.Kind == DocumentKind.List ? field.Node.Items : [field.Node];
        if (names.Count <= WorkerTool.CapabilitiesMax
            && names.All(static one => one.Kind == DocumentKind.Text && WorkerTool.IsName(one.Value)))
            return string.Join(' ', names.Select(static one => one.Value).Distinct().Order(StringComparer.Ordinal));
        _context.Invalid(field, $"'{name}' must be a list of at most {WorkerTool.CapabilitiesMax} names, each of {WorkerTool.NameRule}.");
        return null;
    }

    /// <summary>A boolean; null when left out or wrong.</summary>
    public bool? Boolean(string name)
    {
        if (!TryGet(name, out var field)) return null;
        if (Unquoted(field) is { Kind: DocumentKind.Boolean } truth) return truth.Node.IsTrue;
        _context.Invalid(field, $"'{name}' must be true or false, and this is {field.Node.Describe()}: write one of the two.");
        return null;
    }

    /// <summary>A whole number between the bounds; null when left out or wrong.</summary>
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

    /// <summary>A time: a number of milliseconds, or a text such as <c>30s</c>. Null when left out or wrong.</summary>
    public TimeSpan? Milliseconds(string name, long min, TimeSpan max)
    {
        if (!TryGet(name, out var field) || Unquoted(field).Kind != DocumentKind.Text)
            return Integer(name, min, (long)max.TotalMilliseconds) is { } value ? TimeSpan.FromMilliseconds(value) : null;
        if (DurationText.TryParse(field.Node.Value, out var time) && time.Ticks % TimeSpan.TicksPerMillisecond == 0 && time.TotalMilliseconds >= min && time <= max) return time;
        _context.Invalid(field, $"'{name}' must be from {min} to {(long)max.TotalMilliseconds} milliseconds, and this is "
            + $"'{DocumentPath.Shorten(field.Node.Value)}': write a whole number, or a time such as 30s.");
        return null;
    }

    /// <summary>
    /// The number or boolean that a setting has in quotes; else the setting as it is. The canonical form has no such quotes, so this
    /// needs no language level, and all releases judge a stored document alike.
    /// </summary>
    public PlacedNode Unquoted(PlacedNode field)
    {
        var node = field.Node;
        if (node.Kind != DocumentKind.Text || _context.Options.IsStored) return field;
        if (bool.TryParse(node.Value, out var truth)) return field with { Node = DocumentNode.Boolean(truth, node.Line, node.Column) };
        // Only digits count, since "1.000" is a thousand to many.
        return long.TryParse(node.Value.Trim(), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? field with { Node = DocumentNode.Number(number.ToString(CultureInfo.InvariantCulture), node.Line, node.Column) }
            : field;
    }

    private void Add(DocumentMember member, string what, IReadOnlyList<string> known)
    {
        var name = known.Contains(member.Name) ? member.Name : ToSnakeCase(member.Name);
        // Fields that only the stored form has.
        if (_context.Options.IsStored && name.StartsWith('$')) _fields[name] = Place.Member(member);
        if (!known.Contains(name) && _context.Options.IsStored) return;
        if (!known.Contains(name))
            _context.Invalid(
                Place.NameOf(member), $"{what} has no field '{DocumentPath.Shorten(member.Name)}'." + Hint(what, name, known));
        else if (!_fields.TryAdd(name, Place.Member(member)))
            _context.Invalid(Place.NameOf(member), $"'{DocumentPath.Shorten(member.Name)}' is another spelling of '{name}', which is also here: remove one.");
    }

    private static Wording Hint(string what, string wrong, IReadOnlyList<string> known) =>
        ForeignWords.Advice(what, wrong)
        ?? (Wording.Near(wrong, known) is { IsEmpty: false } meant ? meant : $" Remove it; the fields are {string.Join(", ", known)}.");

    // YAML takes "id:a" for text, and so it does where the space after the colon is no ordinary one.
    private static string HowToBeAnObject(DocumentNode node)
    {
        var colon = node.Kind == DocumentKind.Text ? node.Value.IndexOf(':', StringComparison.Ordinal) : -1;
        return colon > 0 && colon + 1 < node.Value.Length && !char.IsAsciiDigit(node.Value[colon + 1]) ? "a space must follow the colon" : "write it as fields";
    }

    private static string ToSnakeCase(string name)
    {
        if (name.Length is 0 or > 64 || !char.IsAsciiLetterLower(name[0])) return name;
        var snake = new StringBuilder(name.Length + 4);
        foreach (var unit in name)
        {
            if (char.IsAsciiLetterUpper(unit)) snake.Append('_').Append(char.ToLower(unit, CultureInfo.InvariantCulture));
            else snake.Append(unit);
        }
        return snake.ToString();
    }
}
