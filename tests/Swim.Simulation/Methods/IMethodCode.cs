namespace Swim.Simulation.Methods;

/// <summary>The code of a simulated workflow method. Each element is a condition that the code awaits.</summary>
internal interface IMethodCode
{
    IEnumerable<Func<bool>> Run();

    /// <summary>Replaces <see cref="Run"/> once the run has been cancelled.</summary>
    IEnumerable<Func<bool>> CleanUp();
}
