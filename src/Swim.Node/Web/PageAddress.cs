using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;

namespace Swim.Node.Web;

/// <summary>
/// Where a visitor is. All of it is in the query, and so every link is a bare query: the page works under any path, and has no need to
/// know what a proxy has made of that.
/// </summary>
internal sealed class PageAddress(ImmutableSortedDictionary<string, string> fields)
{
    private static readonly ImmutableSortedDictionary<string, string> None =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Empty where it is not there.</summary>
    public string this[string name] => fields.GetValueOrDefault(name, "");

    /// <summary>All fields, spelled as by <see cref="TextOf"/>.</summary>
    public IEnumerable<KeyValuePair<string, string>> Fields => fields.Keys.Select(name => KeyValuePair.Create(name, TextOf(name)));

    /// <summary>The first screen of the same namespace.</summary>
    public PageAddress Home => new PageAddress(None).With("namespace", this["namespace"]);

    /// <summary>The screen behind a dialog or a message.</summary>
    public PageAddress Plain => Without("do", "on", "done", "count");

    public static PageAddress Of(IQueryCollection query) => query.Aggregate(
        new PageAddress(None), static (address, field) => address.WithInput(field.Key.ToLowerInvariant(), field.Value[^1] ?? ""));

    /// <summary>An empty value takes the field out.</summary>
    public PageAddress With(string name, string value) => new(value.Length == 0 ? fields.Remove(name) : fields.SetItem(name, value));

    public PageAddress Without(params string[] names) => new(fields.RemoveRange(names));

    public PageAddress Run(string id) => Home.With("run", id);

    /// <summary>The dialog of an action, for one task, event or schedule if <paramref name="on"/> names it.</summary>
    public PageAddress Asking(string action, string on = "") => Plain.With("do", action).With("on", on);

    /// <summary>Returns a field as a link or a form must spell it.</summary>
    public string TextOf(string name) => HoldsName(name) ? TypedName.Format(this[name]) : this[name];

    /// <summary>0 unless the field is a whole number.</summary>
    public int Number(string name) => int.TryParse(this[name], out var number) ? Math.Max(0, number) : 0;

    public override string ToString() =>
        "?" + string.Join('&', Fields.Select(static one => $"{Uri.EscapeDataString(one.Key)}={Uri.EscapeDataString(one.Value)}"));

    private static bool HoldsName(string field) => field is "namespace" or "key" or "label" or "on" or "code";

    // RunSearch decides whether the spaces around the search text count.
    private PageAddress WithInput(string name, string text) =>
        With(name, name == "q" ? text : HoldsName(name) ? TypedName.Parse(text) : text.Trim());
}
