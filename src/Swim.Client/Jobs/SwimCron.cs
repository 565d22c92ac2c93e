using Swim.Client.Syntax;

namespace Swim.Client.Jobs;

/// <summary>Provides cron expressions with a special meaning.</summary>
public static class SwimCron
{
    /// <summary>The expression of a schedule that runs only when it is triggered. All members must be of version 0.5 or later.</summary>
    public const string Never = ScheduleSyntax.Never;
}
