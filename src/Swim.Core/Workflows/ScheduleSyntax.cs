#if SWIM_CLIENT
namespace Swim.Client.Syntax;
#else
using Swim.Core.Workflows.Tools;

namespace Swim.Core.Workflows;
#endif

/// <summary>The rule for names of schedules, and the expression without ticks. Swim.Client compiles this file too.</summary>
internal static class ScheduleSyntax
{
    /// <summary>The cron expression of a schedule that runs only when it is triggered.</summary>
    public const string Never = "@never";

    /// <summary>What a name is made of, to end a message with.</summary>
    public const string NameRule = "1 to 64 letters, digits, '_', '-', '.' and ':'";

    public static bool IsName(string name) => WorkerTool.IsName(name.Replace(':', '-'));

    public static bool IsNever(string cron) => cron.Equals(Never, StringComparison.OrdinalIgnoreCase);
}
