using Xunit;

namespace Swim.Core.Tests.Tidy;

/// <summary>The folders of the core have an order, and the code of each uses only those before it.</summary>
[Trait("Speed", "Slow")]
public sealed class LayersTests
{
    private static readonly string[] Order =
    [
        "Primitives", "Clocks", "Crdt", "Workflows", "Contract", "Storage", "Ring", "Membership",
        "Ownership", "Pools", "Cells", "Runs", "Replication", "Agreement", "Planning", "Execution", "Api", "Schedules", "Sealing",
        "Backups", "Kernel",
    ];

    private static readonly Layers Core = new("src/Swim.Core", Order);

    [Fact]
    public void Every_folder_has_its_place_in_the_order() => Assert.Equal(Order.Order(StringComparer.Ordinal), Core.Folders);

    [Fact]
    [Trait("Speed", "Long")]
    public void No_folder_uses_a_later_one()
    {
        var faults = Core.Faults().ToList();
        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    [Fact]
    [Trait("Speed", "Long")]
    public void A_use_of_a_later_folder_is_found() => Assert.Equal(
        ["src/Swim.Core/Primitives/Planted.cs uses src/Swim.Core/Ring/HashRing.cs"],
        Core.FaultsOf("Primitives/Planted.cs", "class Planted { Swim.Core.Ring.HashRing ring; }"));
}
