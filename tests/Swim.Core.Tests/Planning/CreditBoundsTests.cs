using Swim.Core.Contract;
using Swim.Core.Kernel;
using Swim.Core.Scheduling;
using Xunit;

namespace Swim.Core.Tests.Planning;

/// <summary>No total of credits that a peer reports makes a balance overflow.</summary>
public sealed class CreditBoundsTests
{
    [Theory]
    [InlineData(-1, false), InlineData(long.MaxValue, false), InlineData(0, true), InlineData(1L << 40, true)]
    public void A_message_with_an_impossible_total_is_malformed(long total, bool isValid)
    {
        PeerMessage[] messages =
        [
            new CreditDemand(1, 1, 1, 0, Used: total, Returned: 0),
            new CreditDemand(1, 1, 1, 0, Used: 0, Returned: total) { Group = 7 },
            new CreditGrant(1, 1, total, Recall: false),
            new CreditGrant(1, 1, total, Recall: false) { Group = 7 },
        ];

        Assert.All(messages, message => Assert.Equal(isValid, PeerCodec.TryDecode(PeerCodec.Encode(message), out _)));
    }

    [Theory]
    [InlineData(int.MaxValue), InlineData(1L << 31), InlineData(1L << 32)]
    public void A_planner_keeps_what_it_needs_of_a_huge_grant_and_returns_the_rest(long granted)
    {
        var account = new CreditAccount(epoch: 1);

        account.OnGrant(default, new CreditGrant(1, 1, granted, Recall: false) { Load = new SlotLoad(Spare: 1, default, 0) });

        Assert.InRange(account.Free, 3, int.MaxValue);
        var demand = account.Reconcile(default, plannerEpoch: 1, new CreditNeed(Waiting: 2, Reserve: 0, []), refreshFactor: 1);
        Assert.Equal((granted - 2, 2), (demand!.Returned, account.Available));
    }
}
