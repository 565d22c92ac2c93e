#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else

namespace Swim.Core.Workflows;
#endif

/// <summary>
/// Defines the syntax of schedule names, and of the special cron expressions: <c>@never</c> and dialect prefixes. Swim.Client compiles this
/// file too.
/// </summary>
internal static class ScheduleSyntax
{
    /// <summary>The cron expression of a schedule that runs only when it is triggered.</summary>
    public const string Never = "@never";

    /// <summary>Describes a valid name, for the end of an error message.</summary>
    public const string NameRule = "1 to 64 letters, digits, '_', '-', '.' and ':'";

    public const string Hangfire = "hangfire";

    public const string Quartz = "quartz";

    // A schedule's name follows the rule for a worker's task, but may also contain colons.
    public static bool IsName(string name) => WorkerTool.IsName(name.Replace(':', '-'));

    public static bool IsNever(string cron) => cron.Equals(Never, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Splits <c>quartz: 0 0 9 ? * 2</c> into its dialect and its expression. The default dialect is an empty string.
    /// </summary>
    public static (string Dialect, string Expression) Split(string cron) =>
        cron.Split(':', 2, StringSplitOptions.TrimEntries) is [var prefix, var rest] && DialectNamed(prefix) is { } dialect
            ? (dialect, rest)
            : ("", cron);

    /// <summary>Adds the prefix of a dialect, unless the expression already has it.</summary>
    public static string InDialect(string dialect, string cron) =>
        dialect.Length == 0 || Split(cron).Dialect == dialect ? cron : $"{dialect}: {cron}";

    /// <summary>Returns the dialect with this name, ignoring case, or null.</summary>
    public static string? DialectNamed(string name) =>
        Array.Find([Hangfire, Quartz], dialect => dialect.Equals(name, StringComparison.OrdinalIgnoreCase));
}
