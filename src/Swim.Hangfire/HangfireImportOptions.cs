namespace Swim.Hangfire;

/// <summary>Specifies how jobs are imported from Hangfire's storage.</summary>
public sealed class HangfireImportOptions
{
    internal HangfireImportOptions()
    {
    }

    /// <summary>Gets or sets a value indicating whether to only log what would move and what would stay.</summary>
    /// <remarks>During a dry run, the application keeps using Hangfire's storage, and still needs <c>AddHangfireServer</c>.</remarks>
    public bool DryRun { get; set; }

    /// <summary>Gets or sets how long after its last heartbeat a Hangfire server counts as stopped. The default is 5 minutes.</summary>
    /// <remarks>A server that shuts down gracefully removes itself, so the import waits this long only after a crash.</remarks>
    public TimeSpan ServerTimeout
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.FromSeconds(1), nameof(ServerTimeout));
            field = value;
        }
    } = TimeSpan.FromMinutes(5);

    /// <summary>Gets or sets how often Hangfire's storage is checked for new jobs, from 100 ms to 1 day. The default is 1 minute.</summary>
    public TimeSpan Interval
    {
        get;
        set
        {
            ArgumentOutOfRangeException.ThrowIfLessThan(value, TimeSpan.FromMilliseconds(100), nameof(Interval));
            ArgumentOutOfRangeException.ThrowIfGreaterThan(value, TimeSpan.FromDays(1), nameof(Interval));
            field = value;
        }
    } = TimeSpan.FromMinutes(1);
}
