namespace Swim.Client.Jobs;

/// <summary>Specifies what happens when you enqueue a job whose job key is already in use.</summary>
/// <remarks>Use the same rule everywhere you use a job key. See docs/guide/job-keys.md.</remarks>
public enum KeyRule
{
    /// <summary>The new job is skipped unless the existing job was cancelled, even if it has finished. This is the default.</summary>
    Once = 0,

    /// <summary>The new job is skipped if the existing job is waiting or running.</summary>
    SkipWhileOpen = 1,

    /// <summary>
    /// The new job is skipped if the existing job hasn't started. Otherwise, the new job runs after the existing job finishes.
    /// </summary>
    SkipUntilStarted = 2,

    /// <summary>
    /// The new job replaces an existing job that hasn't started or is waiting for a retry. A running job isn't interrupted, and the new job
    /// runs after it. A workflow method, or a flow with several steps, is cancelled even if it has started.
    /// </summary>
    Replace = 3,
}
