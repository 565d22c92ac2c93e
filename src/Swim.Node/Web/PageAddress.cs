using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Primitives;

namespace Swim.Node.Web;

/// <summary>
/// An immutable dashboard URL. The screen, the filter and the open dialog are all query parameters, and every link consists only of a query
/// string. The dashboard therefore works under any path, and doesn't need to know how a proxy rewrites that path.
/// </summary>
internal sealed class PageAddress(ImmutableSortedDictionary<string, string> fields)
{
    private static readonly ImmutableSortedDictionary<string, string> None =
        ImmutableSortedDictionary.Create<string, string>(StringComparer.Ordinal);

    /// <summary>Returns the value of a query parameter, or an empty string if it is absent.</summary>
    public string this[string name] => fields.GetValueOrDefault(name, "");

    /// <summary>All query parameters, formatted by <see cref="TextOf"/>.</summary>
    public IEnumerable<KeyValuePair<string, string>> Fields => fields.Keys.Select(name => KeyValuePair.Create(name, TextOf(name)));

    /// <summary>The address of the home screen in the same namespace.</summary>
    public PageAddress Home => new PageAddress(None).With("namespace", this["namespace"]);

    /// <summary>The same address without the parameters for a dialog.</summary>
    public PageAddress WithoutDialog => Without("do", "on", "selected");

    public static PageAddress Of(IQueryCollection query) => query.Aggregate(
        new PageAddress(None), static (address, field) => address.WithInput(field.Key.ToLowerInvariant(), field.Value));

    /// <summary>Returns the address with a parameter set, or with the parameter removed if the value is empty.</summary>
    public PageAddress With(string name, string value) => new(value.Length == 0 ? fields.Remove(name) : fields.SetItem(name, value));

    public PageAddress Without(params string[] names) => new(fields.RemoveRange(names));

    public PageAddress Run(string id) => Home.With("run", id);

    /// <summary>
    /// Returns the address that opens an action's dialog. <paramref name="on"/> optionally selects one task, event or schedule.
    /// </summary>
    public PageAddress WithDialog(string action, string on = "") => WithoutDialog.With("do", action).With("on", on);

    /// <summary>
    /// Returns a parameter's value as it must appear in a link or a form, where a name with surrounding spaces is quoted.
    /// </summary>
    public string TextOf(string name) => IsNameField(name) ? TypedName.Format(this[name]) : this[name];

    /// <summary>Returns a parameter as a non-negative integer, or 0 if it isn't one.</summary>
    public int Number(string name) => int.TryParse(this[name], out var number) ? Math.Max(0, number) : 0;

    public override string ToString() =>
        "?" + string.Join('&', Fields.Select(static field => $"{Uri.EscapeDataString(field.Key)}={Uri.EscapeDataString(field.Value)}"));

    private static bool IsNameField(string field) => field is "namespace" or "key" or "label" or "on" or "code";

    // A form repeats `selected` for each checkbox. RunSearch decides whether the spaces around the search text count.
    private PageAddress WithInput(string name, StringValues values)
    {
        var text = name == "selected" ? values.ToString() : values[^1] ?? "";
        return With(name, name is "q" or "search" ? text : IsNameField(name) ? TypedName.Parse(text) : text.Trim());
    }
}
