namespace Swim.Client.Workflows;

/// <summary>Specifies how a workflow method signals, asks or starts another workflow.</summary>
/// <example>
/// <code>
/// var account = wf.Entity("account-7", (Account a) => a.RunAsync(0));
/// await account.AskAsync(Account.Withdraw, 30m, new SendStepOptions { Deadline = wf.Now.AddMinutes(5) });
/// </code>
/// </example>
public sealed record SendStepOptions
{
    /// <summary>Gets the time after which the recipient must not start to handle the request. By default, there is no deadline.</summary>
    /// <remarks>
    /// If the deadline passes first, the step fails with <c>REQUEST_EXPIRED</c>, and the request is never handled. If the handler has
    /// started by then, the step waits for its reply. Only a request can have a deadline.
    /// </remarks>
    public DateTimeOffset? Deadline { get; init; }

    /// <inheritdoc cref="StepOptions.Cleanup"/>
    public bool Cleanup { get; init; }

    /// <inheritdoc cref="StepOptions.AcceptChanged"/>
    public bool AcceptChanged { get; init; }
}
