namespace Swim.Client.Workflows;

/// <summary>Specifies the event ID, the deadline and the headers of a request that a client sends to a workflow method.</summary>
/// <example>
/// <code>
/// var account = swim.Entity("account-7", (Account a) => a.RunAsync(0));
/// await account.AskAsync(Account.Withdraw, 30m, new AskOptions { Deadline = DateTimeOffset.UtcNow.AddSeconds(10) });
/// </code>
/// </example>
public sealed record AskOptions
{
    /// <summary>Gets an ID that makes the call safe to repeat. By default, the client generates one.</summary>
    public string? EventId { get; init; }

    /// <summary>Gets the time after which the workflow method must not start to handle the request. By default, there is none.</summary>
    /// <remarks>
    /// If the deadline passes first, the call throws <see cref="SwimException"/> with the code <c>REQUEST_EXPIRED</c>, and the request is
    /// never handled. If the handler has started by then, the call waits for its reply. The cluster's clock decides.
    /// </remarks>
    public DateTimeOffset? Deadline { get; init; }

    /// <summary>Gets the headers for the steps that handle the request.</summary>
    /// <remarks>
    /// They override the headers with the same names from <c>OnEnqueue</c> callbacks, from the entity's options, and from the run.
    /// </remarks>
    public IReadOnlyDictionary<string, string>? Headers { get; init; }
}
