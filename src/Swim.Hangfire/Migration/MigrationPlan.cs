namespace Swim.Hangfire.Migration;

/// <summary>Records whether the application has called <c>ImportFromHangfire</c> or <c>ReturnToHangfire</c>.</summary>
internal sealed class MigrationPlan
{
    public MigrationDirection Direction { get; set; }

    public HangfireImportOptions Import { get; } = new();

    /// <summary>Gets whether the application's calls go to Hangfire's own storage.</summary>
    public bool LeavesHangfireInCharge => Direction == MigrationDirection.Return || Import.DryRun;
}

internal enum MigrationDirection
{
    None,
    Import,
    Return,
}
