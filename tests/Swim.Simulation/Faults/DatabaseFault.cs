namespace Swim.Simulation.Faults;

/// <summary>A node loses or regains its connection to the discovery table.</summary>
internal sealed record DatabaseFault(int Node, bool IsCutOff) : Fault
{
    internal override Fault? Within(int nodes) => Node < nodes ? this : null;

    internal override void Inject(Simulator cluster)
    {
        if (IsCutOff) cluster.World.Discovery!.CutOff.Add(Node);
        else cluster.World.Discovery!.CutOff.Remove(Node);
    }
}
