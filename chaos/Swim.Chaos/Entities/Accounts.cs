using System.Diagnostics.CodeAnalysis;
using Swim.Client.Flows;
using Swim.Client.Workflows;

namespace Swim.Chaos;

internal sealed record Deposit(int Id, int Amount);

/// <summary>The state of an account. It lists the deposits in the order in which they were handled.</summary>
internal sealed class Statement
{
    public long Balance { get; set; }

    public List<int> Deposits { get; init; } = [];

    public int Runs { get; set; }

    public int Audits { get; set; }

    public long Add(Deposit deposit)
    {
        Deposits.Add(deposit.Id);
        return Balance += deposit.Amount;
    }
}

/// <summary>The first version of an account entity.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class OldAccount(WorkflowContext wf)
{
    public const int DepositsPerRun = 10;

    public static readonly SwimEvent<Deposit> Deposited = new("deposited");
    public static readonly SwimRequest<Deposit, long> Credit = new("credit");
    public static readonly SwimRequest<Statement> Read = new("read");

    [SwimWorkflow("account")]
    public async Task RunAsync(Statement statement)
    {
        var limit = statement.Deposits.Count + DepositsPerRun;
        statement.Runs++;
        wf.On(Deposited, deposit => statement.Add(deposit));
        wf.On(Credit, statement.Add);
        wf.On(Read, () => statement);
        await wf.WaitUntilAsync(() => statement.Deposits.Count >= limit);
        wf.ContinueAs((OldAccount account) => account.RunAsync(statement));
    }
}

/// <summary>The second version, which adds a step to the handler of a request.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class NewAccount(WorkflowContext wf)
{
    [SwimWorkflow("account", Version = 2)]
    public async Task RunAsync(Statement statement)
    {
        var limit = statement.Deposits.Count + OldAccount.DepositsPerRun;
        statement.Runs++;
        wf.On(OldAccount.Deposited, deposit => statement.Add(deposit));
        wf.On(OldAccount.Credit, async deposit =>
        {
            if (wf.Since(2)) statement.Audits = await wf.CallAsync((Branch branch) => branch.Audit(statement.Audits));
            return statement.Add(deposit);
        });
        wf.On(OldAccount.Read, () => statement);
        await wf.WaitUntilAsync(() => statement.Deposits.Count >= limit);
        wf.ContinueAs((NewAccount account) => account.RunAsync(statement));
    }
}
