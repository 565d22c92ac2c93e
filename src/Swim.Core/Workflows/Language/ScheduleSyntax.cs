#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;
#endif

/// <summary>The syntax of schedule names, and of special cron expressions. Swim.Client compiles this file too.</summary>
internal static class ScheduleSyntax
{
    /// <summary>The cron expression of a schedule that runs only when it is triggered.</summary>
    public const string Never = "@never";

    /// <summary>What a name is made of, to end a message with.</summary>
    public const string NameRule = "1 to 64 letters, digits, '_', '-', '.' and ':'";

    public const string Hangfire = "hangfire";

    public const string Quartz = "quartz";

    public static bool IsName(string name) => WorkerTool.IsName(name.Replace(':', '-'));

    public static bool IsNever(string cron) => cron.Equals(Never, StringComparison.OrdinalIgnoreCase);

    /// <summary>
    /// Splits <c>quartz: 0 0 9 ? * 2</c> into its dialect and the rest. The default dialect is empty. It is a prefix, rather than a field
    /// of its own, so that an older node rejects the expression instead of misreading it.
    /// </summary>
    public static (string Dialect, string Expression) Split(string cron) =>
        cron.Split(':', 2, StringSplitOptions.TrimEntries) is [var prefix, var rest] && DialectNamed(prefix) is { } dialect
            ? (dialect, rest)
            : ("", cron);

    /// <summary>Adds the prefix of a dialect, unless the expression already has it.</summary>
    public static string InDialect(string dialect, string cron) =>
        dialect.Length == 0 || Split(cron).Dialect == dialect ? cron : $"{dialect}: {cron}";

    /// <summary>Returns the dialect with this name in any letter case, or null.</summary>
    public static string? DialectNamed(string name) =>
        Array.Find([Hangfire, Quartz], dialect => dialect.Equals(name, StringComparison.OrdinalIgnoreCase));
}
