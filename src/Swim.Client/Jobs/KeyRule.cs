namespace Swim.Client.Jobs;

/// <summary>Specifies what enqueueing does if the key has been used before. Manual: docs/guide/job-keys.md.</summary>
public enum KeyRule
{
    /// <summary>The key names one job, even after that job has ended.</summary>
    Once = 0,

    /// <summary>Nothing is stored while a job with the key waits or runs.</summary>
    SkipWhileOpen = 1,

    /// <summary>Nothing is stored while a job with the key has not started. If one has started, the new job waits for its end.</summary>
    SkipUntilStarted = 2,

    /// <summary>The new job replaces one that has not started or waits to retry. If one runs, the new job waits for its end.</summary>
    Replace = 3,
}
