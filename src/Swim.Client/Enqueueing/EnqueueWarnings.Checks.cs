namespace Swim.Client.Enqueueing;

/// <content>Forwards the checks that batches and signals make.</content>
internal sealed partial class EnqueueWarnings
{
    public TransactionGuard? Transactions { get; init; }

    public void CheckTransaction(string name) => Transactions?.Reject($"enqueue {name} in a batch");

    public void CheckKeys(Submission submission) => submission.ValidateKeys();

    public void CheckKey(string kind, string name, string? key)
    {
        Transactions?.Reject("send a signal or request");
        KeyText.Validate(kind, name, key);
    }
}
