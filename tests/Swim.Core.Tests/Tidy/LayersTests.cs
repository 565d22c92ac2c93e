using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>The folders of the core have an order, and the code of each uses only those before it.</summary>
[Trait("Speed", "Long"), Trait("Runs", "Always")]
public sealed class LayersTests
{
    private static readonly string[] Order =
    [
        "Primitives", "State/Clocks", "State/Crdt/BuildingBlocks", "Workflows/Language", "Contract", "State/Storage", "Placement/HashRing",
        "Membership", "Placement/Ownership", "Scheduling/Pools", "State/Crdt State/Cells", "Workflows/Runs", "Replication",
        "Replication/Consensus", "Scheduling/Planning Scheduling/WorkStealing", "Scheduling/Execution", "Api", "Workflows/Schedules",
        "State/Archiving", "State/Backups", "Kernel",
    ];

    private static readonly Layers Core = new("src/Swim.Core", Order);

    [Fact]
    public void Every_folder_has_its_place_in_the_order() =>
        Assert.Equal(Order.SelectMany(static layer => layer.Split(' ')).Order(StringComparer.Ordinal), Core.Folders);

    [Fact]
    public void No_folder_uses_a_later_one()
    {
        var faults = Core.Faults().ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    public void A_use_of_a_later_folder_is_found() => Assert.Equal(
        ["src/Swim.Core/Primitives/Planted.cs uses src/Swim.Core/Placement/HashRing/HashRing.cs"],
        Core.FaultsOf("Primitives/Planted.cs", "class Planted { Swim.Core.Placement.HashRing ring; }"));
}
