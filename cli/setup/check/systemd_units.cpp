#include "cli/setup/check/systemd_units.hpp"

#include <algorithm>
#include <cctype>
#include <sstream>
#include <utility>

#include "shared/base/file.hpp"

namespace holdfast::cli {

namespace {

namespace fs = std::filesystem;

std::string strip_characters(std::string_view text, const char* characters = " \t\r") {
    const std::size_t first = text.find_first_not_of(characters);
    if (first == std::string_view::npos) return {};
    return std::string{text.substr(first, text.find_last_not_of(characters) + 1 - first)};
}

std::pair<std::string, std::string> split_assignment(std::string_view line) {
    const std::size_t equals = line.find('=');
    if (equals == std::string_view::npos) return {};
    return {strip_characters(line.substr(0, equals)), strip_characters(line.substr(equals + 1))};
}

std::vector<fs::path> folder_entries(const fs::path& folder) {
    std::vector<fs::path> entries;
    std::error_code error;
    for (fs::directory_iterator it{folder, error}, end; !error && it != end; it.increment(error)) entries.push_back(it->path());
    return entries;
}

std::string replace_variables(std::string_view line, const std::map<std::string, std::string>& environment) {
    std::string text;
    for (std::size_t at = 0; at < line.size();) {
        const char next = line[at++];
        if (next != '$') {
            text += next;
            continue;
        }
        if (line.substr(at).starts_with('{')) ++at;
        std::string name;
        while (at < line.size() && (std::isalnum(static_cast<unsigned char>(line[at])) != 0 || line[at] == '_'))
            name += line[at++];
        if (line.substr(at).starts_with('}')) ++at;
        // An unknown variable must not shorten a path to that of another folder.
        text += environment.contains(name) ? environment.at(name) : "$";
    }
    return text;
}

std::string replace_specifiers(std::string text, const SystemdUnit& unit) {
    const std::string stem = fs::path{unit.name}.stem().string();
    const std::string instance = stem.substr(stem.find('@') + 1);
    const std::map<char, std::string> values{
        {'i', instance}, {'I', instance}, {'h', unit.home.string()}, {'S', "/var/lib"}, {'E', "/etc"}};
    for (std::size_t at = 0; at + 1 < text.size(); ++at) {
        if (text[at] != '%' || !values.contains(text[at + 1])) continue;
        const std::string& value = values.at(text[at + 1]);
        text.replace(at, 2, value);
        at += value.size();
    }
    return text;
}

fs::path home_of_user(const SystemdUnit& unit, const std::string& user) {
    for (const std::string& line : unit.lines_of("/etc/passwd")) {
        if (!line.starts_with(user + ":")) continue;
        const std::string without_shell = line.substr(0, line.rfind(':'));
        return without_shell.substr(without_shell.rfind(':') + 1);
    }
    return "/home/" + user;
}

// The lines of the unit's file, then those of its drop-ins. `folders` are in order of precedence.
std::vector<std::string> unit_lines(const SystemdUnit& unit, const std::vector<fs::path>& folders, const fs::path& link) {
    std::vector<std::string> names{unit.name};
    if (const std::size_t at = unit.name.find('@'); at != std::string::npos)
        names.push_back(unit.name.substr(0, at) + "@.service");
    std::error_code error;
    fs::path file;
    std::map<fs::path, fs::path> drop_ins;
    for (const std::string& name : names) {
        for (const fs::path& folder : folders) {
            if (file.empty() && fs::exists(folder / name, error)) file = folder / name;
            for (const fs::path& drop_in : folder_entries(folder / (name + ".d"))) {
                if (drop_in.extension() == ".conf") drop_ins.emplace(drop_in.filename(), drop_in);
            }
        }
    }
    std::vector<std::string> lines = unit.lines_of((file.empty() ? link : file).string());
    if (lines.empty()) return lines;
    for (const auto& [name, drop_in] : drop_ins) {
        for (std::string& line : unit.lines_of(drop_in.string())) lines.push_back(std::move(line));
    }
    return lines;
}

void apply_unit_lines(const std::vector<std::string>& lines, SystemdUnit& unit) {
    std::map<std::string, std::vector<std::string>> settings;
    for (const std::string& line : lines) {
        const auto [name, value] = split_assignment(line);
        settings[name].push_back(replace_specifiers(value, unit));
        if (value.empty()) settings[name].clear();
    }
    for (const std::string& user : settings["User"]) unit.home = home_of_user(unit, user);
    // A leading "-" makes a path optional.
    for (const std::string& folder : settings["WorkingDirectory"])
        unit.working_directory = unit.locate(strip_characters(folder, "-"));
    const auto assign = [&unit](const std::vector<std::string>& assignments) {
        for (const std::string& assignment : assignments) {
            const auto [name, value] = split_assignment(assignment);
            unit.environment[name] = strip_characters(value, "\"'");
        }
    };
    unit.environment["HOME"] = unit.home.string();
    for (const std::string& line : settings["Environment"]) assign(unit.words_of(line));
    for (const std::string& file : settings["EnvironmentFile"]) assign(unit.lines_of(strip_characters(file, "-")));
    for (const std::string& line : settings["ExecStart"]) {
        for (std::string& word : unit.words_of(strip_characters(line, "-@:+!"))) unit.command.push_back(std::move(word));
    }
}

// `systemctl enable` links a unit into a folder such as multi-user.target.wants.
void add_enabled_services(const SystemdUnit& defaults, const std::vector<fs::path>& folders, std::vector<SystemdUnit>& units) {
    std::map<std::string, fs::path> links;
    for (const fs::path& folder : folders) {
        for (const fs::path& target : folder_entries(folder)) {
            if (target.extension() != ".wants" && target.extension() != ".requires") continue;
            for (const fs::path& link : folder_entries(target)) links.emplace(link.filename().string(), link);
        }
    }
    for (const auto& [name, link] : links) {
        if (link.extension() != ".service") continue;
        SystemdUnit unit = defaults;
        unit.name = name;
        apply_unit_lines(unit_lines(unit, folders, link), unit);
        if (!unit.command.empty()) units.push_back(std::move(unit));
    }
}

}  // namespace

fs::path SystemdUnit::locate(const std::string& path) const {
    const fs::path absolute = path.starts_with('~') ? fs::path{home.string() + path.substr(1)} : working_directory / path;
    const fs::path below_root = root / absolute.relative_path();
    std::error_code error;
    return fs::exists(below_root, error) ? below_root : absolute;
}

std::vector<std::string> SystemdUnit::lines_of(const std::string& path) const {
    constexpr std::size_t kBytesMax = 1U << 18U;
    const fs::path file = locate(path);
    std::error_code error;
    if (!fs::is_regular_file(file, error) || fs::file_size(file, error) > kBytesMax) return {};
    const Result<std::string> text = read_file(file.string(), kBytesMax);
    if (!text || text.value().contains('\0')) return {};
    std::istringstream stream{text.value()};
    std::vector<std::string> lines;
    bool continued = false;
    for (std::string line; std::getline(stream, line);) {
        line = strip_characters(line);
        if (line.starts_with('#') || line.starts_with(';')) continue;
        if (!std::exchange(continued, line.ends_with('\\'))) lines.emplace_back();
        if (continued) line.back() = ' ';
        lines.back() += line;
    }
    return lines;
}

std::vector<std::string> SystemdUnit::words_of(std::string_view line) const {
    std::vector<std::string> words(1);
    char quote = 0;
    for (const char next : replace_variables(line, environment)) {
        if (next == quote) {
            quote = 0;
        } else if (quote == 0 && (next == '"' || next == '\'')) {
            quote = next;
        } else if (quote == 0 && (next == ' ' || next == '\t')) {
            words.emplace_back();
        } else {
            words.back() += next;
        }
    }
    std::erase(words, "");
    return words;
}

std::vector<SystemdUnit> enabled_services(const fs::path& root) {
    const auto folders_of = [&root](const char* manager, std::vector<fs::path> folders) {
        for (const char* prefix : {"etc", "run", "usr/local/lib", "usr/lib", "lib"})
            folders.push_back(root / prefix / "systemd" / manager);
        return folders;
    };
    std::vector<SystemdUnit> units;
    add_enabled_services({.root = root, .home = "/root", .working_directory = "/"}, folders_of("system", {}), units);
    std::vector<fs::path> homes = folder_entries(root / "home");
    homes.push_back(root / "root");
    for (const fs::path& home : homes) {
        const fs::path own = home / ".config/systemd/user";
        if (std::error_code error; !fs::exists(own, error)) continue;
        add_enabled_services({.root = root, .owner = home.filename().string(), .home = home, .working_directory = home},
                             folders_of("user", {own}), units);
    }
    return units;
}

}  // namespace holdfast::cli
