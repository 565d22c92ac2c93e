using System.Reflection;

namespace Swim.Simulation.Checkers;

/// <summary>An exception to a promise that a checker accepts because the manual states it.</summary>
/// <param name="Name">The name in reports.</param>
/// <param name="Page">The path of the page, from the root of the repository.</param>
/// <param name="Sentence">A literal quotation from that page.</param>
internal sealed partial record Excuse(string Name, string Page, string Sentence)
{
    /// <summary>All excuses, by name. They are found at each call, since the parts of a type are initialized in no fixed order.</summary>
    public static IReadOnlyList<Excuse> All =>
    [
        .. typeof(Excuse).GetProperties(BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic)
            .Where(static property => property.PropertyType == typeof(Excuse))
            .Select(static property => (Excuse)property.GetValue(null)!)
            .OrderBy(static excuse => excuse.Name, StringComparer.Ordinal),
    ];
}
