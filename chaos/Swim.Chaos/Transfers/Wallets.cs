using System.Diagnostics.CodeAnalysis;
using Swim.Client.Flows;
using Swim.Client.Workflows;

namespace Swim.Chaos;

/// <summary>A copy of a wallet's state. <c>OldRuns</c> counts the runs that version 1 has continued.</summary>
internal sealed record WalletReport(long Balance, int Entries, int OldRuns, int Audited);

/// <summary>The first version of an account entity whose balance is in a private field, which plain JSON would lose.</summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class OldWallet(WorkflowContext wf)
{
    public const long OpeningBalance = 1_000_000;
    public const int EntriesPerRun = 10;

    public static readonly SwimRequest<int, long> Post = new("post");
    public static readonly SwimEvent<int> Posted = new("posted");
    public static readonly SwimRequest<WalletReport> Read = new("read");

    [SwimWorkflow("wallet")]
    public async Task RunAsync(Books books)
    {
        wf.On(Post, books.Add);
        wf.On(Posted, amount => books.Add(amount));
        wf.On(Read, books.Report);
        var limit = books.Report().Entries + EntriesPerRun;
        await wf.WaitUntilAsync(() => books.Report().Entries >= limit);
        books.OldRuns++;
        wf.ContinueAs((OldWallet wallet) => wallet.RunAsync(books));
    }

    internal sealed class Books
    {
        private long _balance = OpeningBalance;
        private int _entries;

        public int OldRuns { get; set; }

        public long Add(int amount)
        {
            _entries++;
            return _balance += amount;
        }

        public WalletReport Report() => new(_balance, _entries, OldRuns, Audited: 0);
    }
}

/// <summary>
/// The second version, which adds a member to the state. It doesn't call <c>Since</c>, so only the version that a successor inherits keeps
/// version 1 from dropping that member.
/// </summary>
[SuppressMessage("Reliability", "CA2007", Justification = "A workflow method must stay on its own scheduler.")]
internal sealed class NewWallet(WorkflowContext wf)
{
    [SwimWorkflow("wallet", Version = 2)]
    public async Task RunAsync(Books books)
    {
        wf.On(OldWallet.Post, books.Add);
        wf.On(OldWallet.Posted, amount => books.Add(amount));
        wf.On(OldWallet.Read, books.Report);
        var limit = books.Report().Entries + OldWallet.EntriesPerRun;
        await wf.WaitUntilAsync(() => books.Report().Entries >= limit);
        wf.ContinueAs((NewWallet wallet) => wallet.RunAsync(books));
    }

    internal sealed class Books
    {
        private long _balance = OldWallet.OpeningBalance;
        private int _entries;
        private int _audited;

        public int OldRuns { get; set; }

        public long Add(int amount)
        {
            _entries++;
            _audited++;
            return _balance += amount;
        }

        public WalletReport Report() => new(_balance, _entries, OldRuns, _audited);
    }
}
