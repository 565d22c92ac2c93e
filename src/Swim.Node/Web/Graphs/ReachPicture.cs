using System.Drawing;
using Swim.Node.Web.Screens;
using Swim.V1;

namespace Swim.Node.Web.Graphs;

/// <summary>
/// The layout of the dashboard's connectivity diagram. The members that the responding node can reach are on one circle, with the links
/// between them, and the unreachable members are on a second circle. Those members can't be queried, so they may be down or on the other
/// side of a network partition.
/// </summary>
internal sealed class ReachPicture
{
    public const int Height = 300, SideWidth = 340, Gap = 60, Radius = 100;

    /// <summary>The maximum number of members on one circle.</summary>
    public const int ShownMax = 24;

    // With more members, direct links are hidden, because they would obscure the broken links.
    private const int AllLinksMax = 10;

    private readonly IReadOnlyDictionary<string, NodeReport> _reports;

    public ReachPicture(IReadOnlyList<Member> members, IReadOnlyDictionary<string, NodeReport> reports)
    {
        _reports = reports;
        var sides = members.ToLookup(static member => member.State == MemberState.Dead);
        (NearCount, FarCount) = (sides[false].Count(), sides[true].Count());
        (Near, Far) = (OnCircle(sides[false], 0), OnCircle(sides[true], SideWidth + Gap));
        Links =
        [
            .. from one in Near.Index()
               from other in Near.Skip(one.Index + 1)
               let way = WayBetween(one.Item.Member, other.Member)
               where way != "direct" || Near.Count <= AllLinksMax
               select (one.Item.At, other.At, way),
        ];
    }

    public int NearCount { get; }

    public int FarCount { get; }

    public int Width => FarCount == 0 ? SideWidth : (2 * SideWidth) + Gap;

    public IReadOnlyList<(Member Member, Point At)> Near { get; }

    public IReadOnlyList<(Member Member, Point At)> Far { get; }

    /// <summary>
    /// The links between reachable members. The route is "direct", "indirect" or "broken", whichever is the worse of the two directions.
    /// </summary>
    public IReadOnlyList<(Point From, Point To, string Way)> Links { get; }

    /// <summary>Describes which members a member reports that it can't reach directly.</summary>
    public static string TextOf(NodeReport report) => report.Problem.Length > 0 ? report.Problem
        : report.Troubled.Count == 0 ? "All, directly"
        : string.Join(". ", report.Troubled.GroupBy(WordsFor).Select(static same =>
            $"{same.Key} {Texts.Some(same.Select(static one => one.Name).Order(StringComparer.Ordinal), same.Count(), 4)}"));

    private static string WordsFor(MemberReach reach) => reach switch
    {
        { State: not MemberState.Alive } => "Cannot reach",
        { Way: ReachWay.Helper } => "Only through others:",
        _ => "Only by gRPC:",
    };

    private static List<(Member, Point)> OnCircle(IEnumerable<Member> members, int left)
    {
        var shown = members.OrderByDescending(static member => member.Self).Take(ShownMax).ToList();
        var radius = shown.Count == 1 ? 0 : Radius;
        return
        [
            .. shown.Select((member, at) => (member, double.SinCosPi(2.0 * at / shown.Count))).Select(one => (one.member, new Point(
                left + (SideWidth / 2) + (int)(radius * one.Item2.SinPi), (Height / 2) + 8 - (int)(radius * one.Item2.CosPi)))),
        ];
    }

    private string WayBetween(Member one, Member other)
    {
        var troubles = TroublesOf(one, other).Concat(TroublesOf(other, one)).ToList();
        return troubles.Count == 0 ? "direct" : troubles.Exists(static reach => reach.State != MemberState.Alive) ? "broken" : "indirect";
    }

    private IEnumerable<MemberReach> TroublesOf(Member from, Member to) =>
        _reports.GetValueOrDefault(from.NodeId)?.Troubled.Where(reach => reach.NodeId == to.NodeId) ?? [];
}
