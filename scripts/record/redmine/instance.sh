#!/usr/bin/env bash
# Makes a copy of Debian's Redmine in the current folder, with a project whose new issues are announced by mail.
set -euo pipefail

cp -a /usr/share/redmine/. .
rm -f instances Gemfile.lock config/database.yml # links to the installed instance
mkdir -p instances/default/{config,files,log,public,tmp}
cp /var/lib/dbconfig-common/sqlite3/redmine/instances/default/redmine_default redmine.db
grep -q webrick Gemfile || echo 'gem "webrick"' >>Gemfile

echo "production: {adapter: sqlite3, database: '$PWD/redmine.db', timeout: 20000}" >instances/default/config/database.yml
cat >instances/default/config/configuration.yml <<END
production:
  email_delivery:
    delivery_method: :smtp
    smtp_settings: {address: 127.0.0.1, port: 12525, enable_starttls_auto: false}
END

ruby bin/rails runner - <<END
ActiveJob::Base.queue_adapter = :test # sends no mail about these changes
Setting.rest_api_enabled = "1"
admin = User.find_by(login: "admin")
admin.update!(must_change_passwd: false, mail: "admin@example.test", mail_notification: "all")
admin.pref.update!(no_self_notified: false)
Project.create!(name: "Shop", identifier: "shop", trackers: Tracker.all)
END
