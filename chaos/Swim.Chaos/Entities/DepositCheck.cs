namespace Swim.Chaos;

/// <summary>What a sender knows about a deposit. An uncertain deposit is one whose call threw and wasn't repeated.</summary>
internal sealed record SentDeposit(Deposit Deposit, int Sender, bool IsUncertain, long? Reply);

/// <summary>Compares the statement of an account with what its senders know.</summary>
internal static class DepositCheck
{
    /// <summary>Describes each deposit that was lost, doubled, reordered or answered incorrectly, and a wrong balance.</summary>
    public static IEnumerable<string> Violations(Statement statement, IEnumerable<SentDeposit> sent)
    {
        var missing = sent.ToDictionary(static one => one.Deposit.Id);
        var lastOfSender = new Dictionary<int, int>();
        var balance = 0L;
        foreach (var id in statement.Deposits)
        {
            if (!missing.Remove(id, out var one))
            {
                yield return $"deposit {id} was doubled, or was never sent to this account";
                continue;
            }

            balance += one.Deposit.Amount;
            if (one.Reply is { } reply && reply != balance) yield return $"deposit {id} returned {reply} instead of {balance}";

            // A sender's IDs increase. An uncertain deposit may arrive late, but not before one that was acknowledged earlier.
            if (!one.IsUncertain && lastOfSender.GetValueOrDefault(one.Sender) > id) yield return $"deposit {id} was overtaken";
            lastOfSender[one.Sender] = Math.Max(id, lastOfSender.GetValueOrDefault(one.Sender));
        }

        foreach (var lost in missing.Values.Where(static one => !one.IsUncertain)) yield return $"deposit {lost.Deposit.Id} was lost";
        if (balance != statement.Balance) yield return $"the balance is {statement.Balance} instead of {balance}";
    }
}
