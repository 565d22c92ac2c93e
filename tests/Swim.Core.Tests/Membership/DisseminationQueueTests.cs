using Swim.Core.Membership;
using Swim.Core.Primitives;
using Xunit;

namespace Swim.Core.Tests.Membership;

/// <summary>SWIM (Das et al. 2002) section 4.1.</summary>
public sealed class DisseminationQueueTests
{
    private readonly DisseminationQueue _news = new();

    [Fact]
    public void News_is_sent_as_often_as_its_budget_and_then_forgotten()
    {
        _news.Enqueue(Samples.Alive(1));
        for (var i = 0; i < 8; i++) Assert.Single(Take(8, 1000));
        Assert.Empty(Take(8, 1000));
        Assert.Equal(0, _news.Count);
    }

    [Fact]
    public void Where_not_all_fits_the_least_often_sent_goes_first_and_of_those_the_newest()
    {
        var (one, two) = (Samples.Alive(1).Bytes, Samples.Alive(2).Bytes);
        _news.Enqueue(Samples.Alive(1));
        _news.Enqueue(Samples.Alive(2));
        foreach (var expected in new[] { two, one, two, one }) Assert.Equal(expected, Assert.Single(Take(8, two.Length)));
    }

    [Theory]
    [InlineData(1, 1)]
    [InlineData(3, 3)]
    [InlineData(12, 4)]
    [InlineData(30, 10)]
    [InlineData(31, 31)]
    public void A_packet_tells_a_third_of_some_news_and_all_of_much(int news, int told)
    {
        for (var number = 1; number <= news; number++) _news.Enqueue(Samples.Alive(number));
        Assert.Equal(told, Take(8, 10_000).Count);
    }

    [Fact]
    public void What_was_told_least_often_is_told_first()
    {
        for (var number = 1; number <= 12; number++) _news.Enqueue(Samples.Alive(number));
        var told = Enumerable.Range(0, 3).SelectMany(_ => Take(8, 10_000)).ToList();
        Assert.Equal(Enumerable.Range(1, 12).Reverse().Select(static number => Samples.Alive(number).Bytes), told);
    }

    [Fact]
    public void A_newer_record_replaces_the_older_and_starts_anew()
    {
        _news.Enqueue(Samples.Alive(1));
        for (var i = 0; i < 7; i++) Take(8, 1000);
        var newer = Samples.Alive(1) with { Incarnation = 1 };
        _news.Enqueue(newer);
        for (var i = 0; i < 8; i++) Assert.Equal(newer.Bytes, Assert.Single(Take(8, 1000)));
        Assert.Equal(0, _news.Count);
    }

    [Fact]
    public void What_a_member_said_of_itself_is_told_as_often_as_its_budget_though_it_is_suspected_meanwhile()
    {
        var (refuted, suspect) = (Samples.Alive(1) with { Incarnation = 1 }, Samples.Alive(1) with { Incarnation = 1, State = MemberState.Suspect });
        _news.Enqueue(refuted);
        Take(8, 1000);
        _news.Enqueue(suspect, isShort: true);
        Assert.Equal(suspect.Bytes, Assert.Single(Take(8, 1000)));
        for (var i = 0; i < 7; i++) Take(8, 1000);
        _news.Enqueue(suspect, [Samples.Id(3)], isShort: true);
        Assert.Equal(RecordCodec.EncodeShort(suspect, [Samples.Id(3)]), Assert.Single(Take(8, 1000)));
    }

    private List<byte[]> Take(int budget, int bytes)
    {
        List<byte[]> rumours = [];
        _news.Take(rumours, bytes, budget, NodeId.None, NodeId.None);
        return rumours;
    }
}
