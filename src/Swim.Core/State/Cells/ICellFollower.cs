namespace Swim.Core.Cells;

/// <summary>What somebody derives from the cells of one workflow: kept beside them, and told of each that changes.</summary>
internal interface ICellFollower
{
    /// <summary>A cell under that key was put or taken out.</summary>
    void OnCell(in CellKey key);

    /// <summary>The cells keep their submission as objects from now on, until they are told to rest.</summary>
    void OnDecoded();

    /// <summary>The cells are held here no longer, and that many bytes count as free.</summary>
    void OnTaken(long freedBytes);
}
