using System.Globalization;
using Holdfast.Api;

namespace Holdfast.Runtime.Control.Events;

/// <summary>Tells when problems begin and when they end. What is over within three seconds, as an election is, is no news.</summary>
/// <param name="self">This node.</param>
internal sealed class ProblemWatch(uint self)
{
    private const long LastingMicros = 3_000_000;

    /// <summary>What comes and goes all the time has to be gone for longer each time before it is taken to be over, up to this.</summary>
    private const long MostPatienceMicros = 600_000_000;

    private const int TimesUntilPatience = 3;
    private const long CalmMicros = 3_600_000_000;

    private readonly Dictionary<string, Course> _courses = [];

    /// <summary>What there is to tell.</summary>
    /// <param name="view">The cluster as this node sees it.</param>
    /// <param name="open">The problems that were told and are not over by what was told.</param>
    /// <param name="leads">Whether this node leads group 0, and so tells what all can see; else it tells whether it hears a majority, which it alone knows.</param>
    /// <param name="nowMicros">The time.</param>
    public IReadOnlyList<Occurrence> Look(ClusterView view, IReadOnlySet<string> open, bool leads, long nowMicros)
    {
        Dictionary<string, ProblemView> found = [];
        foreach (ProblemView problem in view.Problems)
        {
            found.TryAdd(MatterOf(problem), problem);
        }

        List<Occurrence> news = [];
        foreach (string matter in found.Keys.Union(open).Union(_courses.Keys).ToArray())
        {
            bool isThere = found.TryGetValue(matter, out ProblemView? problem);
            if (isThere || IsKnown(matter, view))
            {
                Course course = Follow(matter, isThere, nowMicros);
                if (ProblemText.IsOwn(matter) ? ProblemText.NodeOf(matter) == self : leads)
                {
                    Tell(news, matter, course, problem, open.Contains(matter), view, nowMicros);
                }
            }
        }

        return news;
    }

    private string MatterOf(ProblemView problem) =>
        problem.Code == ProblemText.NoMajority || problem.Node is not null ? string.Create(CultureInfo.InvariantCulture, $"{problem.Code}/{problem.Node ?? self}") : problem.Code;

    /// <summary>Of a node that is down nobody knows how its disk is.</summary>
    private static bool IsKnown(string matter, ClusterView view) =>
        ProblemText.CodeOf(matter) == ProblemText.NodeDown || ProblemText.NodeOf(matter) is not { } node || view.Nodes.All(known => known.Id != node || known.State != NodeState.Down);

    private Course Follow(string matter, bool isThere, long nowMicros)
    {
        if (!_courses.TryGetValue(matter, out Course? course))
        {
            _courses[matter] = course = new Course { IsThere = isThere, SinceMicros = nowMicros };
        }
        else if (course.IsThere != isThere)
        {
            (course.IsThere, course.SinceMicros) = (isThere, nowMicros);
        }
        else if (!isThere && nowMicros - course.SinceMicros > CalmMicros)
        {
            _courses.Remove(matter);
        }

        return course;
    }

    private static void Tell(List<Occurrence> news, string matter, Course course, ProblemView? problem, bool isOpen, ClusterView view, long nowMicros)
    {
        long agoMicros = nowMicros - course.SinceMicros;
        if (problem is not null && !isOpen && agoMicros >= LastingMicros)
        {
            course.Times++;
            string text = ProblemText.Began(matter, problem, view);
            news.Add(new Occurrence(matter, text, ProblemText.LevelOf(problem.Code), Turn.Began, agoMicros));
        }
        else if (problem is null && isOpen && agoMicros >= PatienceOf(course))
        {
            news.Add(new Occurrence(matter, ProblemText.Ended(matter, view), Turn: Turn.Ended, AgoMicros: agoMicros));
        }
    }

    private static long PatienceOf(Course course) => Math.Min(LastingMicros << Math.Clamp(course.Times - TimesUntilPatience, 0, 10), MostPatienceMicros);

    private sealed class Course
    {
        public bool IsThere { get; set; }

        public long SinceMicros { get; set; }

        /// <summary>How often it began.</summary>
        public int Times { get; set; }
    }
}
